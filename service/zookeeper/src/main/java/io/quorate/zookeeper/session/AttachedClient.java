package io.quorate.zookeeper.session;

import io.quorate.zookeeper.wire.TreeSession;

/// A connection that is attached to a session.
///
/// @param renewals knows whether the session must be renewed; used on the node's thread

record AttachedClient(ClientConnection connection, TreeSession session, RenewalClock renewals) {}
