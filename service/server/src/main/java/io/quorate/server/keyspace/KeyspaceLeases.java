package io.quorate.server.keyspace;

import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.base.visit.Visit;
import io.quorate.server.base.visit.VisitQueue;
import io.quorate.server.keyspace.lease.LeaseKeeper;
import io.quorate.server.keyspace.lease.LeaseTime;
import io.quorate.server.keyspace.lease.Suspension;
import io.quorate.store.KvGroup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// What clients ask about the remaining time of a keyspace's leases. Their grants and revocations
/// are commands.
@SuppressWarnings("deprecation") // Group.origin is deprecated for users only
public final class KeyspaceLeases {
  /// How long a client waits for the leader's answer about a lease.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final KvGroup keys;
  private final LeaseCounters counts;
  private final LeaseKeeper keeper;
  private final Executor nodeThread;
  private final Visit visit;

  /// False while the keyspace is being restored. Used on the node's thread.
  private boolean hasBegun;

  /// Whether all members know that sessions of trees end in parts. Used on the node's thread.
  private BooleanSupplier sessionsEndInParts = () -> false;

  /// @param nodeThread runs actions on the node's thread
  KeyspaceLeases(
      KvGroup keys,
      LeaseCounters counts,
      Suspension suspension,
      VisitQueue visits,
      LongSupplier now,
      Executor nodeThread) {
    this.keys = keys;
    this.counts = counts;
    this.keeper =
        new LeaseKeeper(
            new GroupLeases(keys, counts, () -> sessionsEndInParts.getAsBoolean(), suspension),
            now,
            keys.group().origin());
    this.nodeThread = nodeThread;
    this.visit = visits.add(this::tick);
  }

  /// Called on the node's thread.
  void receive(NodeId from, Bytes notice) {
    keeper.receive(from, notice);
    scheduleTick();
  }

  /// Ends overdue leases, if this node leads. To be called in each visit of the keyspace.
  ///
  /// @param endsSessionsInParts whether all members know that sessions of trees end in parts
  void maintain(BooleanSupplier endsSessionsInParts) {
    sessionsEndInParts = endsSessionsInParts;
    hasBegun = true;
    tick();
  }

  /// The next leader needs the renewals sooner than the next visit would send them.
  void noteLostLeadership() {
    nodeThread.execute(keeper::leaveOfficeIfDeposed);
  }

  private void tick() {
    keeper.tick();
    scheduleTick();
  }

  private void scheduleTick() {
    if (hasBegun) {
      visit.scheduleAt(keeper.nextTick());
    }
  }

  /// Whether the next tick comes in time.
  boolean isQueued(long now) {
    return visit.isQueuedFor(keeper.nextTick(), now);
  }

  /// The keyspace was dropped, or has moved. Called on the node's thread.
  void end() {
    keeper.end();
    visit.cancel();
  }

  /// Renews leases together. Called on the node's thread.
  ///
  /// @param reply whether the leader has renewed those of them that exist
  public void renew(List<Long> ids, Duration timeout, Consumer<Boolean> reply) {
    keeper.ask(ids, true, timeout.toNanos(), answer -> reply.accept(answer.isPresent()));
    scheduleTick();
  }

  /// Renews a lease. Called on the node's thread.
  ///
  /// @param reply gets the lease, which lives no time if it has ended, or nothing if the leader
  ///   does not answer in time
  public void renew(long id, Consumer<Optional<LeaseTime>> reply) {
    askLeader(id, true, reply);
  }

  /// Asks the leader how long a lease will live, and renews it if `renews` is true. Passes the
  /// answer to `done`, or an error to the call.
  public void ask(long id, boolean renews, Consumer<LeaseTime> done, OpenCall call) {
    Consumer<Optional<LeaseTime>> reply =
        lease -> lease.ifPresentOrElse(done, () -> call.fail(withoutAnswer()));
    // The leader of a keyspace without leases writes nothing about them to the log, since members
    // of earlier releases would not understand it. So it is only asked if there was ever a lease.
    // Here a query would wait while the store executes a command that takes long.
    nodeThread.execute(() -> {
      if (keys.replica().store().hasUsedLeases()) {
        askLeader(id, renews, reply);
      } else {
        keys.query(
            Consistency.LINEARIZABLE,
            store -> store.lease(id).isPresent(),
            outcome ->
                call.continueRead(
                    outcome,
                    exists -> {
                      if (exists) {
                        askLeader(id, renews, reply);
                      } else {
                        done.accept(new LeaseTime(id, 0, 0));
                      }
                    }));
      }
    });
  }

  /// After the end of this replica, another one may answer.
  private Status withoutAnswer() {
    return Errors.of(keeper.hasEnded() ? Reason.STOPPED : Reason.NO_LEADER);
  }

  private void askLeader(long id, boolean renews, Consumer<Optional<LeaseTime>> reply) {
    keeper.ask(
        List.of(id),
        renews,
        TIMEOUT.toNanos(),
        answer -> {
          Optional<LeaseTime> lease = answer.map(List::getFirst);
          if (renews && lease.isPresent() && lease.get().ttl() > 0) {
            counts.renewed();
          }
          reply.accept(lease);
        });
    scheduleTick();
  }
}
