/// The commands of etcdctl that operate a cluster and its leases, locks and users: `quorate
/// member`, `lease`, `lock`, `watch` and others. Each sends the request of etcd's API that etcdctl
/// sends.
@org.jspecify.annotations.NullMarked
package io.quorate.cli.operate;
