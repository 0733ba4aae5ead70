#pragma once
#include <histedit.h>
#include <stdio.h>
#include <termios.h>
#include <wchar.h>

// macOS has a libedit of 2012, which lacks this macro and the two functions.
#ifndef EL_ALIAS_TEXT
// That libedit needs only the input to be a terminal, but looks at the output once, when it starts.
static inline EditLine *el_init_fd(
    const char *program, FILE *input, FILE *output, FILE *errors, int terminal, int outputFD, int errorFD) {
  // Never closed, because the descriptor is the caller's.
  FILE *stream = fdopen(terminal, "r");
  EditLine *line = stream ? el_init(program, stream, stream, errors) : NULL;
  if (line) el_wset(line, EL_SETFP, 1, output);
  return line;
}
static inline int el_cursor(EditLine *line, int distance) {
  // This is libedit's own state, not a copy.
  LineInfoW *info = (LineInfoW *)el_wline(line);
  info->cursor += distance;
  if (info->cursor < info->buffer) info->cursor = info->buffer;
  if (info->cursor > info->lastchar) info->cursor = info->lastchar;
  return (int)(info->cursor - info->buffer);
}
#endif

// Gives libedit a screen of one row, until the next line begins. Its output is discarded, but it still draws into a
// copy of the screen, and runs past the last row of that copy if the line is taller.
static inline void editline_shrink_screen(EditLine *line) {
#ifdef EL_ALIAS_TEXT
  el_wset(line, EL_SETTC, L"li", L"1", NULL);
#else
  // macOS's libedit rejects every numeric setting, so this changes the private fields that follow the line. The
  // terminal's name confirms their position.
  struct fields {
    const wchar_t *line[4];
    int command_state[6];
    const char *terminal_name;
    int columns, rows, capabilities;
  } *fields = (struct fields *)el_wline(line);
  const char *name = NULL;
  if (el_wget(line, EL_TERMINAL, &name) != 0 || name != fields->terminal_name) return;
  // This version accepts the number of rows as a row index, and wraps without any check if the terminal can wrap.
  fields->rows = 0;
  fields->capabilities = 0;
#endif
}

// Shortens the line and moves the cursor to its end. Unlike el_deletestr, this leaves the kill buffer and vi's last
// change alone.
static inline void editline_truncate(EditLine *line, size_t length) {
  // This is libedit's own state, not a copy.
  LineInfoW *info = (LineInfoW *)el_wline(line);
  wchar_t *end = (wchar_t *)info->buffer + length;
  wmemset(end, 0, info->lastchar - end);
  info->lastchar = end;
  info->cursor = end;
}

// Swift can't import libedit's variadic setters, so there is a function for each use.

typedef unsigned char (*editline_function)(EditLine *, wint_t);

static inline int editline_set_client_data(EditLine *line, void *data) {
  return el_wset(line, EL_CLIENTDATA, data);
}
static inline void *editline_client_data(EditLine *line) {
  void *data = NULL;
  el_wget(line, EL_CLIENTDATA, &data);
  return data;
}
static inline int editline_set_prompt(EditLine *line, wchar_t *(*prompt)(EditLine *)) {
  return el_wset(line, EL_PROMPT, prompt);
}
static inline int editline_set_reader(EditLine *line, int (*reader)(EditLine *, wchar_t *)) {
  return el_wset(line, EL_GETCFN, reader);
}
static inline int editline_set_signals(EditLine *line, int handled) {
  return el_wset(line, EL_SIGNAL, handled);
}
// Selects the editor: "emacs" or "vi".
static inline int editline_set_editor(EditLine *line, const wchar_t *name) {
  return el_wset(line, EL_EDITOR, name);
}
// Returns 1 if the user has selected vi in place of emacs.
static inline int editline_uses_vi(EditLine *line) {
  const wchar_t *name = NULL;
  return el_wget(line, EL_EDITOR, &name) == 0 && wcscmp(name, L"vi") == 0;
}
static inline int editline_add_function(
    EditLine *line, const wchar_t *name, const wchar_t *help, editline_function function) {
  return el_wset(line, EL_ADDFN, name, help, function);
}
static inline int editline_bind(EditLine *line, const wchar_t *key, const wchar_t *function) {
  return el_wset(line, EL_BIND, key, function, NULL);
}
// Binds a key in the second key map, vi's command mode.
static inline int editline_bind_alternative(EditLine *line, const wchar_t *key, const wchar_t *function) {
  return el_wset(line, EL_BIND, L"-a", key, function, NULL);
}
// Changes the terminal mode used while editing, such as "-isig".
static inline int editline_change_edit_mode(EditLine *line, const wchar_t *change) {
  return el_wset(line, EL_SETTY, L"-d", change, NULL);
}
// macOS's libedit ignores those changes after its start.
static inline void editline_enforce_edit_mode(EditLine *line) {
#ifndef EL_ALIAS_TEXT
  FILE *terminal;
  struct termios modes;
  if (el_wget(line, EL_GETFP, 0, &terminal) != 0 || tcgetattr(fileno(terminal), &modes) != 0) return;
  modes.c_lflag &= ~ISIG;
  modes.c_iflag &= ~(ICRNL | INLCR);
  tcsetattr(fileno(terminal), TCSANOW, &modes);
#endif
}
static inline int editline_set_edit_mode(EditLine *line, int editing) {
  int result = el_wset(line, EL_PREP_TERM, editing);
  if (editing) editline_enforce_edit_mode(line);
  return result;
}
static inline int editline_refresh(EditLine *line) {
  editline_enforce_edit_mode(line);
  return el_wset(line, EL_REFRESH);
}
static inline int editline_use_history(EditLine *line, HistoryW *history) {
  return el_wset(line, EL_HIST, history_w, history);
}

static inline int editline_history_set_size(HistoryW *history, int size) {
  HistEventW event;
  return history_w(history, &event, H_SETSIZE, size);
}
static inline int editline_history_enter(HistoryW *history, const wchar_t *text) {
  HistEventW event;
  return history_w(history, &event, H_ENTER, text);
}
static inline int editline_history_clear(HistoryW *history) {
  HistEventW event;
  return history_w(history, &event, H_CLEAR);
}
// Reads and writes a file with libedit's own functions, to compare them with ours in tests.
static inline int editline_history_load(HistoryW *history, const char *path) {
  HistEventW event;
  return history_w(history, &event, H_LOAD, path);
}
static inline int editline_history_save(HistoryW *history, const char *path) {
  HistEventW event;
  return history_w(history, &event, H_SAVE, path);
}
// The entry `age` steps before the newest one, or NULL.
static inline const wchar_t *editline_history_entry(HistoryW *history, int age) {
  HistEventW event;
  int found = history_w(history, &event, H_FIRST);
  for (; found >= 0 && age > 0; age--) found = history_w(history, &event, H_NEXT);
  return found >= 0 ? event.str : NULL;
}
