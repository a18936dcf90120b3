package io.quorate.store;

import io.quorate.kv.Command;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Reason;
import java.util.function.Consumer;

/// The lowest revision that a keyspace may give to its clients, because they may have seen the
/// earlier ones with another content. While this node's replica is below it, each write and each
/// linearizable read first submits a [Command.SkipRevisions].
///
/// Thread-safe, where methods do not say otherwise.
public final class RevisionFloor {
  private final KvGroup keys;
  private volatile long floor;
  private volatile boolean isUnknown;
  private volatile boolean isReached = true;

  /// Owned by the node's thread.
  private boolean isSkipping;

  RevisionFloor(KvGroup keys) {
    this.keys = keys;
  }

  /// On the node's thread, or before it starts. A floor above 1 needs cluster version 0.6.
  public void set(long revision) {
    floor = revision;
    isUnknown = false;
    check();
  }

  /// Refuses requests until the next [#set]. On the node's thread, or before it starts.
  public void setUnknown() {
    isUnknown = true;
    check();
  }

  private void check() {
    isReached = !isUnknown && keys.replica().store().revision() >= floor;
  }

  public long revision() {
    return floor;
  }

  /// Whether a request needs no [#reach].
  public boolean isReached() {
    return isReached;
  }

  /// Runs a request when the keyspace has reached the floor, or passes a refusal to its reply.
  public <R> void reach(Runnable request, Consumer<Outcome<R>> reply) {
    if (isUnknown) {
      reply.accept(new Outcome.Refused<>(Reason.NO_LEADER));
      return;
    }
    keys.group()
        .submitIdempotent(
            KvGroup.encode(new Command.SkipRevisions(floor)),
            attempts -> {
              switch (attempts.last()) {
                case Outcome.Done<?> _ -> {
                  check();
                  request.run();
                }
                case Outcome.Refused(var reason) -> reply.accept(new Outcome.Refused<>(reason));
                case Outcome.Unknown(_) -> reply.accept(new Outcome.Refused<>(Reason.NO_LEADER));
              }
            });
  }

  /// The leader does not wait for a request, since watchers send none. To be called regularly, on
  /// the node's thread.
  public void maintain() {
    if (isReached) {
      return;
    }
    check();
    if (!isReached && !isSkipping && keys.group().status().engine().leads()) {
      isSkipping = true;
      reach(() -> isSkipping = false, _ -> isSkipping = false);
    }
  }
}
