#include "SocketOwner.h"

#include <netinet/in.h>
#include <string.h>
#include <unistd.h>

#ifdef __linux__
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>

// The same in every network namespace.
#define LOOPBACK_INDEX 1

static void copy_address(const struct sockaddr *address, __be32 *host, __be16 *port) {
  if (address->sa_family == AF_INET) {
    const struct sockaddr_in *ipv4 = (const struct sockaddr_in *)address;
    memcpy(host, &ipv4->sin_addr, sizeof ipv4->sin_addr);
    *port = ipv4->sin_port;
  } else {
    const struct sockaddr_in6 *ipv6 = (const struct sockaddr_in6 *)address;
    memcpy(host, &ipv6->sin6_addr, sizeof ipv6->sin6_addr);
    *port = ipv6->sin6_port;
  }
}

// Asks for the one socket; see sock_diag(7). Reading /proc/net/tcp would take longer with every socket on the machine.
bool etch_socket_owner(const struct sockaddr *client, const struct sockaddr *server, uid_t *owner) {
  struct {
    struct nlmsghdr header;
    struct inet_diag_req_v2 query;
  } request = {
      .header = {.nlmsg_len = sizeof request, .nlmsg_type = SOCK_DIAG_BY_FAMILY, .nlmsg_flags = NLM_F_REQUEST},
      .query = {.sdiag_family = client->sa_family,
                .sdiag_protocol = IPPROTO_TCP,
                .id.idiag_if = LOOPBACK_INDEX,  // Also finds a client that is not bound to any device.
                .id.idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}},
  };
  copy_address(client, request.query.id.idiag_src, &request.query.id.idiag_sport);
  copy_address(server, request.query.id.idiag_dst, &request.query.id.idiag_dport);
  struct {
    struct nlmsghdr header;
    struct inet_diag_msg socket;
  } reply;
  int kernel = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (kernel < 0) return false;
  // The kernel has queued its reply when `send` returns. The attributes that follow `reply` are cut off.
  bool has_reply = send(kernel, &request, sizeof request, 0) == sizeof request &&
                   recv(kernel, &reply, sizeof reply, MSG_DONTWAIT) == sizeof reply;
  close(kernel);
  if (!has_reply || reply.header.nlmsg_type != SOCK_DIAG_BY_FAMILY) return false;
  // Linux reports user 0 for a socket that its client has closed, although the request can still be read.
  // A socket that is only shut down for writing keeps its inode and its owner.
  int state = reply.socket.idiag_state;
  bool is_connected = state == TCP_ESTABLISHED || state == TCP_FIN_WAIT1 || state == TCP_FIN_WAIT2;
  if (!is_connected || reply.socket.idiag_inode == 0) return false;
  *owner = reply.socket.idiag_uid;
  return true;
}

// Tries it with a socket that is connected to itself.
bool etch_can_find_socket_owner(void) {
  struct sockaddr_in loopback = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  struct sockaddr *address = (struct sockaddr *)&loopback;
  socklen_t length = sizeof loopback;
  int trial = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (trial < 0) return false;
  uid_t owner;
  bool works = bind(trial, address, length) == 0 && getsockname(trial, address, &length) == 0 &&
               connect(trial, address, length) == 0 && etch_socket_owner(address, address, &owner) &&
               owner == geteuid();
  close(trial);
  return works;
}
#else
bool etch_socket_owner(const struct sockaddr *client, const struct sockaddr *server, uid_t *owner) { return false; }
bool etch_can_find_socket_owner(void) { return false; }
#endif
