# Members and clients use certificates, which are renewed without a restart
# Guide: Transport security model, https://etcd.io/docs/v3.5/op-guide/security/#example-3-transport-security--client-certificates-in-a-cluster
# Needs: openssl

# certificate NAME DAYS: makes a certificate, signed by the cluster's authority.
# Needs: curl
certificate() {
  openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout "$1.key" -subj "/CN=$1" -out "$1.csr"
  echo 'subjectAltName = IP:127.0.0.1' | openssl x509 -req -in "$1.csr" -CA ca.crt -CAkey ca.key -CAcreateserial \
    -days "$2" -extfile /dev/stdin -out "$1.crt"
}

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout ca.key -subj /CN=ca -days 9 -out ca.crt
for name in member root joe; do certificate $name 1; done
export ETCDCTL_CACERT=ca.crt ETCDCTL_CERT=root.crt ETCDCTL_KEY=root.key
scheme=https
start n1 n2 n3 --client-cert-auth --trusted-ca-file ca.crt --cert-file member.crt --key-file member.key \
  --peer-client-cert-auth --peer-trusted-ca-file ca.crt --peer-cert-file member.crt --peer-key-file member.key
etcdctl put key value
refuse '' curl -sf --cacert ca.crt "$(client n1)/health"
expect '"health":"true"' curl -sf --cacert ca.crt --cert joe.crt --key joe.key "$(client n1)/health"

# The next connection uses the new certificate, and the old one expires.
serial() { openssl s_client -connect "$(client n1 | cut -c 9-)" -cert joe.crt -key joe.key | openssl x509 -noout -serial; }
old=$(serial)
certificate member 5
[ "$(serial)" != "$old" ]
etcdctl put key renewed
crash n2
start n2
expect renewed at n2 etcdctl get key
agree
