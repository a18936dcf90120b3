package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// A user who is confined to a keyspace; see [KeyspaceAdmin#bindUser].
///
/// @param dropped whether the keyspace was dropped. The user can then do nothing until it is bound
///   again
@API(status = STABLE)
public record UserBinding(String user, String keyspace, boolean dropped) {}
