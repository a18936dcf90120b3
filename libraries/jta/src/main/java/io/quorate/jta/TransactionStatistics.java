package io.quorate.jta;

import static org.apiguardian.api.API.Status.STABLE;

import java.time.Duration;
import org.apiguardian.api.API;

/// Figures of one instance, for metrics and alarms.
///
/// @param committed transactions since the start
/// @param rolledBack transactions since the start
/// @param unknown transactions whose commit could not tell the outcome, or has found branches that
///   someone has ended by hand
/// @param inDoubt branches that this instance has tried to finish without success
/// @param oldestInDoubt how long the oldest of them is in doubt. Raise an alarm after a minute
@API(status = STABLE)
public record TransactionStatistics(
    long committed, long rolledBack, long unknown, int inDoubt, Duration oldestInDoubt) {}
