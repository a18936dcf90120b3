/// What a client says about a call beside its message, in gRPC's metadata or HTTP headers: the
/// keyspace ([io.quorate.server.metadata.KeyspaceSelector] finds it), the state that a read must
/// see, who the client is, and whether it needs a leader.
package io.quorate.server.metadata;
