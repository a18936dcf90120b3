/// Hosts the keyspaces of the cluster's catalogue ([HostedKeyspaces]), and creates and drops them
/// ([KeyspaceChanges]).
@org.jspecify.annotations.NullMarked
package io.quorate.server.keyspace.hosting;
