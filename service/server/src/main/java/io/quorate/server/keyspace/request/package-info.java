/// Submits the commands and queries of clients to the group of a keyspace, with their sessions and
/// read levels. Entry type: [KeyspaceRequests].
@org.jspecify.annotations.NullMarked
package io.quorate.server.keyspace.request;
