/// Calls between the members of a cluster, over their peer connections. The entry is
/// [io.quorate.server.base.peer.MemberCalls]. The package carries bytes, and knows no keyspace.
@NullMarked
package io.quorate.server.base.peer;

import org.jspecify.annotations.NullMarked;
