// What Resolver.h uses of the resolver, whose headers ziglang lacks. Only the names and the types matter.
#pragma once

typedef struct { int unused; } ns_msg;
typedef struct { int unused; } ns_rr;
enum { ns_c_in, ns_s_an, ns_t_srv };

int res_query(const char *, int, int, unsigned char *, int);
int dn_expand(const unsigned char *, const unsigned char *, const unsigned char *, char *, int);
int ns_initparse(const unsigned char *, int, ns_msg *);
int ns_parserr(ns_msg *, int, int, ns_rr *);
unsigned ns_get16(const unsigned char *);
int ns_msg_count(ns_msg, int), ns_rr_type(ns_rr), ns_rr_rdlen(ns_rr);
const unsigned char *ns_msg_base(ns_msg), *ns_msg_end(ns_msg), *ns_rr_rdata(ns_rr);
