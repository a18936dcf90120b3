/// The services of `etcdserverpb` (KV, Watch, Lease, Cluster, Maintenance, Auth) and their
/// messages, as in etcd 3.6. Generated. The `.proto` files describe the fields.
package io.quorate.api.etcd;
