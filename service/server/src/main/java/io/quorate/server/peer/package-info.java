/// Calls between the members of a cluster, over their peer connections. The entry is
/// [io.quorate.server.peer.MemberCalls]. The package carries bytes, and knows no keyspace.
@NullMarked
package io.quorate.server.peer;

import org.jspecify.annotations.NullMarked;
