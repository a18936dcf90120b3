package io.quorate.server.keyspace.request;

import io.quorate.kv.KvOperation;
import io.quorate.kv.session.SessionLevel;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Staleness;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Options of a request that etcd's messages cannot express, and callbacks for results that its
/// responses cannot. A call has them in its metadata.
///
/// @param maxStaleness largest allowed age of the state; empty if not limited
/// @param minRevision the read waits until the state has reached this revision; 0 for any
/// @param session the session of the request; writes belong to it, too
/// @param staleness receives the possible age of the state if the read was not linearizable
/// @param group receives the group number of the keyspace
/// @param history receives the history of the keyspace, if the client asks for it
public record ReadOptions(
    Optional<Duration> maxStaleness,
    long minRevision,
    Optional<SessionOptions> session,
    Consumer<Staleness> staleness,
    LongConsumer group,
    Optional<LongConsumer> history) {
  /// Defaults: no conditions, results are ignored.
  public static final ReadOptions NONE =
      new ReadOptions(Optional.empty(), 0, Optional.empty(), _ -> {}, _ -> {}, Optional.empty());

  /// Whether the call neither has a session nor asks for the history of its keyspace.
  public boolean needsNoHistory() {
    return session.isEmpty() && history.isEmpty();
  }

  private Optional<SessionLevel> level() {
    return session.flatMap(SessionOptions::level);
  }

  /// Whether a read may be answered without asking another member, where `serializable` is the
  /// field of the request.
  public boolean isLocal(boolean serializable) {
    return serializable || level().isPresent();
  }

  /// The consistency of a request, where `serializable` is the field of the request.
  Consistency consistency(boolean serializable) {
    return maxStaleness
        .map(Consistency::notOlderThan)
        .orElse(isLocal(serializable) ? Consistency.SERIALIZABLE : Consistency.LINEARIZABLE);
  }

  /// The lowest revision of a state that the session accepts as an answer; 0 for any.
  long sessionRevision(KvOperation read) {
    return session
        .flatMap(options -> options.level().map(level -> level.revision(options.seen(), read)))
        .orElse(0L);
  }
}
