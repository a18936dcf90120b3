/// The frames and records of ZooKeeper's protocol, and their encoding, jute.
package io.quorate.zookeeper.wire;
