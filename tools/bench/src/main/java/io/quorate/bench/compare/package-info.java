/// Compares this server with etcd, ZooKeeper or another build, and clusters of several sizes with
/// each other, in one run.
package io.quorate.bench.compare;
