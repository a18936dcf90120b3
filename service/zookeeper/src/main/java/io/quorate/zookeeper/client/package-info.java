/// A client of ZooKeeper's protocol: its requests, what servers answer, and a session over a
/// socket.
package io.quorate.zookeeper.client;
