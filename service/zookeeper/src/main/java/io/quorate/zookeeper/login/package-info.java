/// Authenticates the client of a connection, and writes its changes to the audit log.
package io.quorate.zookeeper.login;
