// The toolchain's Mutex calls these, but its own header declares them only if __linux__ is defined.
static inline unsigned _swift_stdlib_gettid(void) { return 0; }
static inline unsigned _swift_stdlib_futex_lock(unsigned *lock) { return 0; }
static inline unsigned _swift_stdlib_futex_trylock(unsigned *lock) { return 0; }
static inline unsigned _swift_stdlib_futex_unlock(unsigned *lock) { return 0; }
