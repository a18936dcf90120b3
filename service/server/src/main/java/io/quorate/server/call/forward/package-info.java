/// Lets any member serve any keyspace. [io.quorate.server.call.forward.KeyspaceRoutes] says where a
/// keyspace is served, and [io.quorate.server.call.forward.Forwarder] passes calls there.
///
/// Invariants: a forwarded call is never forwarded again; it goes to a second replica only if the
/// first one has not executed it, or if it is idempotent; the replica checks the client's rights.
@NullMarked
package io.quorate.server.call.forward;

import org.jspecify.annotations.NullMarked;
