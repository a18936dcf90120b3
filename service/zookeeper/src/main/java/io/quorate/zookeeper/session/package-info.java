/// Connections and their sessions. A [io.quorate.zookeeper.session.ClientConnection] executes the
/// requests of one client in order.
package io.quorate.zookeeper.session;
