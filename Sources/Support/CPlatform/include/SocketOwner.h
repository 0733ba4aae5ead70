#pragma once
#include <stdbool.h>
#include <sys/socket.h>
#include <sys/types.h>

// Finds the user who owns the client's end of a TCP connection within this machine. Returns false if that is unknown,
// as it is once the client has closed its socket.
bool etch_socket_owner(const struct sockaddr *client, const struct sockaddr *server, uid_t *owner);

// Whether etch_socket_owner works on this system.
bool etch_can_find_socket_owner(void);
