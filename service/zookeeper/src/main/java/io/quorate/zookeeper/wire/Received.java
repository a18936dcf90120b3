package io.quorate.zookeeper.wire;

import io.quorate.kv.tree.Identity;
import java.util.List;
import java.util.Optional;

/// A request as it has arrived.
///
/// @param xid the number that the client has given to the request
/// @param operation empty if this server does not know it
/// @param identities what the client had proved then
/// @param bytes length of the frame
/// @param memory what its connection is charged until it is answered
/// @param time when it arrived, in nanoseconds
public record Received(
    int xid,
    Optional<Operation> operation,
    Request.InOrder request,
    List<Identity> identities,
    int bytes,
    long memory,
    long time) {}
