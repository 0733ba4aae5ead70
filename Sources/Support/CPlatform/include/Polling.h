#pragma once
#include <errno.h>
#include <poll.h>
#include <stddef.h>
#include <sys/select.h>

// Like poll with POLLIN, but uses select, whose macros Swift can't import. Darwin's poll rejects /dev/tty, and doesn't
// report that the writer of a named pipe has closed it.
static inline int etch_poll_input(struct pollfd *sources, int count, int milliseconds) {
  fd_set readable;
  FD_ZERO(&readable);
  int end = 0;
  for (int i = 0; i < count; i++) {
    int descriptor = sources[i].fd;
    if (descriptor >= FD_SETSIZE) return poll(sources, count, milliseconds);
    if (descriptor >= 0) FD_SET(descriptor, &readable);
    if (descriptor >= end) end = descriptor + 1;
  }
  struct timeval timeout = {milliseconds / 1000, milliseconds % 1000 * 1000};
  int ready = select(end, &readable, NULL, NULL, milliseconds < 0 ? NULL : &timeout);
  // Only poll says which descriptor is closed.
  if (ready < 0 && errno == EBADF) return poll(sources, count, milliseconds);
  for (int i = 0; i < count; i++) {
    sources[i].revents = ready > 0 && sources[i].fd >= 0 && FD_ISSET(sources[i].fd, &readable) ? POLLIN : 0;
  }
  return ready;
}
