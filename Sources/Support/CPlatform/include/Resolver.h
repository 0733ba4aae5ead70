#pragma once
#include <stdint.h>
#include <sys/types.h>
#include <netinet/in.h>
#include <arpa/nameser.h>
#include <netdb.h>
#include <resolv.h>

// The C library's resolver consists of macros and of types that Swift can't import.

// Asks for a name's SRV records. Returns the length of the answer, or -1.
static inline int resolver_query_services(const char *name, unsigned char *answer, int size) {
  return res_query(name, ns_c_in, ns_t_srv, answer, size);
}

// Whether the last query failed because the name has no such record.
static inline int resolver_found_nothing(void) {
  return h_errno == HOST_NOT_FOUND || h_errno == NO_DATA;
}

typedef struct {
  uint16_t priority, weight, port;
} resolver_service;

// Reads one record of an answer. Returns 1 for a service, 0 for another record, and -1 after the last one.
static inline int resolver_read_service(
    const unsigned char *answer, int length, int index, resolver_service *service, char *host, int size) {
  ns_msg message;
  ns_rr record;
  if (ns_initparse(answer, length, &message) < 0 || index >= ns_msg_count(message, ns_s_an)) return -1;
  if (ns_parserr(&message, ns_s_an, index, &record) < 0) return -1;
  if (ns_rr_type(record) != ns_t_srv || ns_rr_rdlen(record) < 7) return 0;
  const unsigned char *data = ns_rr_rdata(record);
  service->priority = ns_get16(data);
  service->weight = ns_get16(data + 2);
  service->port = ns_get16(data + 4);
  return dn_expand(ns_msg_base(message), ns_msg_end(message), data + 6, host, size) < 0 ? 0 : 1;
}
