// The module has no interface: the linker puts its functions in place of two of BoringSSL's.
