// Swift 6.2 can't run code when a program is loaded. The function is in TestSupport.
void etch_prepare_test_process(void);

__attribute__((constructor)) static void on_load(void) { etch_prepare_test_process(); }
