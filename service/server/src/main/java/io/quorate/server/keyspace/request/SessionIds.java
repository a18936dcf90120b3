package io.quorate.server.keyspace.request;

import io.quorate.bytes.Bytes;
import io.quorate.runtime.session.Sessions;
import io.quorate.server.cluster.FeatureSupport;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// Chooses the ids of new sessions.
///
/// They are random, so no session ever has the id of another one, even if the cluster was restored
/// or has lost its data. As long as a member runs a release without random ids, the id is the index
/// at which the session is opened.
///
/// Thread-safe, except for [#registered] and [#update].
public final class SessionIds {
  private enum Kind {
    UNKNOWN,
    INDEX,
    RANDOM
  }

  /// A server that has just started, or a member that has just connected again, learns the releases
  /// of the others within this time. Shorter than what [FeatureSupport] waits.
  private static final long CONNECTING_NANOS = Duration.ofMillis(1500).toNanos();

  private final Scheduler scheduler;
  private final FeatureSupport isKindKnown;
  private volatile Kind kind = Kind.UNKNOWN;
  private boolean isRegistered;

  /// When this server was registered, or last knew that all members understand random ids.
  private long lastKnown;

  public SessionIds(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.isKindKnown = new FeatureSupport(() -> kind != Kind.UNKNOWN, scheduler);
  }

  /// This server is registered as a member, so it knows the others.
  public void registered() {
    isRegistered = true;
    lastKnown = scheduler.nanoTime();
  }

  /// Called regularly on the node's thread.
  ///
  /// @param areKnownToAll whether all members are known to understand random ids
  public void update(boolean areKnownToAll) {
    long now = scheduler.nanoTime();
    if (areKnownToAll) {
      kind = Kind.RANDOM;
      lastKnown = now;
    } else {
      kind = isRegistered && now - lastKnown > CONNECTING_NANOS ? Kind.INDEX : Kind.UNKNOWN;
    }
  }

  /// Passes the command that opens a session, or nothing if this server does not know the releases
  /// of the other members in time.
  public void openCommand(Consumer<Optional<Bytes>> then) {
    isKindKnown.await(_ ->
        then.accept(
            switch (kind) {
              case UNKNOWN -> Optional.empty();
              case INDEX -> Optional.of(Sessions.openCommand());
              case RANDOM -> Optional.of(randomOpenCommand());
            }));
  }

  /// Passes whether all members know random ids. A server that has just started learns it first.
  void awaitRandom(Consumer<Boolean> then) {
    isKindKnown.await(_ -> then.accept(areRandom()));
  }

  /// Whether all members know random ids, as far as this server knows.
  boolean areRandom() {
    return kind == Kind.RANDOM;
  }

  /// Opens a session with a random id.
  Bytes randomOpenCommand() {
    return Sessions.openCommand(1 + scheduler.random(Long.MAX_VALUE - 1));
  }
}
