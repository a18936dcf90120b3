/// The ports for clients and monitoring: sockets, TLS, the protocol of a connection, and limits for
/// connections. [io.quorate.server.port.ServerPorts] opens them.
package io.quorate.server.port;
