/// Compares this server with etcd, ZooKeeper or another build, side by side in one run.
package io.quorate.bench.compare;
