package io.quorate.zookeeper;

import io.quorate.net.ConnectionLog;
import io.quorate.server.flags.SaslUsers;
import io.quorate.transaction.Scheduler;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// What the connections of a port share.
///
/// @param clients those of the keyspace with the tree; empty until this server hosts it
/// @param proof checks what clients show about themselves
/// @param saslUsers those who can log in with SASL
/// @param refusals says why connections have got no session
/// @param readers executes reads of values that are not in memory
record PortContext(
    Supplier<Optional<TreeClients>> clients,
    PortLimits limits,
    Proof proof,
    SaslUsers saslUsers,
    PortCounters counters,
    ConnectionLog refusals,
    Scheduler scheduler,
    Executor readers) {}
