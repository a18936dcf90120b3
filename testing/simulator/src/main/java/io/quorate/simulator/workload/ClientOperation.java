package io.quorate.simulator.workload;

import java.util.Optional;

/// A request of a client with its times, in nanoseconds since the simulation began.
///
/// @param text the request and its answer
/// @param answeredAt empty if there was no answer
public record ClientOperation(long client, String text, long calledAt, Optional<Long> answeredAt) {}
