/// The space that a keyspace takes: its limits ([KeyspaceSize]), and the compactions that its
/// leader begins without a client.
@org.jspecify.annotations.NullMarked
package io.quorate.server.keyspace.space;
