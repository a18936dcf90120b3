package io.quorate.runtime;

import static org.apiguardian.api.API.Status.STABLE;

import java.time.Duration;
import java.util.Optional;
import org.apiguardian.api.API;

/// How old the state of a replica may be, as far as the replica knows at the moment.
///
/// @param lagEntries the number of entries that it knows to be committed and has not applied
/// @param leaderHeard how long ago it heard of its leader; empty if it knows none, zero if it leads
/// @param confirmed everything that was acknowledged anywhere earlier than this is in the state;
///   empty if that was not confirmed since the node's start
@API(status = STABLE)
public record Staleness(
    long lagEntries, Optional<Duration> leaderHeard, Optional<Duration> confirmed) {}
