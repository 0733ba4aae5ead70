#pragma once
#include <locale.h>
#include <wchar.h>
#ifdef __APPLE__
#include <xlocale.h>
#endif

// The C library's header hides it by default.
extern int wcwidth(wchar_t character);

// A locale for UTF-8, or NULL if the system has none. The C library loads it from a file.
static inline locale_t width_new_locale(void) {
  locale_t locale = newlocale(LC_CTYPE_MASK, "C.UTF-8", NULL);
  return locale ? locale : newlocale(LC_CTYPE_MASK, "en_US.UTF-8", NULL);
}

static inline int width_in_locale(unsigned character, locale_t locale) {
  locale_t previous = uselocale(locale);
  int width = wcwidth((wchar_t)character);
  uselocale(previous);
  return width;
}
