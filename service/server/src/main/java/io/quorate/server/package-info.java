/// The server: a node with a port for clients that speaks etcd's protocol.
///
/// [io.quorate.server.ServerCommandLine] implements the command `quorate server`.
/// [io.quorate.server.EtcdServer] starts a server within another program. The package `flags`
/// parses the flags, and `etcd` contains the services for clients.
package io.quorate.server;
