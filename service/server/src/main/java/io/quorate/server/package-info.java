/// The server: a node with a port for clients that speaks etcd's protocol.
///
/// [io.quorate.server.ServerCommandLine] implements the command `quorate server`.
/// [io.quorate.server.EtcdServer] starts a server within another program. The packages below this
/// one are the areas that `ARCHITECTURE.md` lists, and [ServerCore] joins them.
package io.quorate.server;
