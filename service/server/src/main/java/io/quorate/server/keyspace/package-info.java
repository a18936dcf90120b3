/// The keyspaces of a cluster. Each keyspace is a key-value store that is replicated in its own
/// group. [Keyspaces] finds a keyspace by name.
@org.jspecify.annotations.NullMarked
package io.quorate.server.keyspace;
