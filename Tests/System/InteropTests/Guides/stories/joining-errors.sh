# A member that starts with a wrong list of members can't join
# Guide: Runtime reconfiguration, https://etcd.io/docs/v3.5/op-guide/runtime-configuration/#error-cases-when-adding-members

start n1 n2 n3
add n4
refuse 'unequal' etcd $(identity n4) --initial-cluster-state existing --initial-cluster "$(cluster n1 n4)"
refuse 'URLs' etcd $(identity n5) --initial-cluster-state existing --initial-cluster "$(cluster n1 n2 n3 n5)"
start n4
agree
