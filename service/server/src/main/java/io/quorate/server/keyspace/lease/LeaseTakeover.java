package io.quorate.server.keyspace.lease;

import io.quorate.kv.Command;
import io.quorate.kv.KvResponse;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/// What a new leader does before it renews leases and lets them expire: it takes over the leases by
/// a command in the log, and then asks the other members for the renewals that they have stored.
final class LeaseTakeover {
  /// How long it waits for members that may have forgotten nothing. The shortest leases live for
  /// two seconds, and their clients wait as well.
  private static final long COLLECT_NANOS = Duration.ofSeconds(1).toNanos();

  private final LeaseReplica replica;
  private final RenewalTable renewals;
  private final LongSupplier nanoTime;

  /// The epoch and the members when it began.
  private final Engine.Status start;

  /// 0 until the command is executed. Then the replica has applied everything that earlier leaders
  /// have ended or granted.
  private long number;

  private boolean hasFailed;
  private long executedAt;

  /// Of the question to the others. While long answers arrive, it does not ask for them again.
  private Repetition repetition;

  /// The parts of its answer that a member has sent.
  private final Map<NodeId, Set<Integer>> parts = new HashMap<>();

  /// The members that have sent all parts, and those of them that have forgotten nothing.
  private final Set<NodeId> answered = new HashSet<>();

  private final Set<NodeId> complete = new HashSet<>();

  LeaseTakeover(LeaseReplica replica, RenewalTable renewals, LongSupplier nanoTime) {
    this.replica = replica;
    this.renewals = renewals;
    this.nanoTime = nanoTime;
    this.start = replica.status();
    this.repetition = new Repetition(nanoTime.getAsLong(), 1);
    replica.submit(
        new Command.TakeOverLeases(),
        result -> {
          if (result.orElse(null) instanceof KvResponse.TakeOverLeases(_, var executed)) {
            number = executed;
            if (hasFailed) {
              abandon();
              return;
            }
            executedAt = nanoTime.getAsLong();
            repetition = new Repetition(executedAt, 1);
            answered(start.self(), renewals.isForgetful());
            ask();
          } else {
            hasFailed = true;
          }
        });
  }

  /// Whether this member can take over now. While the members change, a quorum of the new ones may
  /// have missed renewals that an earlier leader has told others.
  static boolean isPossible(Engine.Status status) {
    return status.leads() && status.configurationIndex() <= status.commitIndex();
  }

  /// The number of the takeover, see [KvResponse.TakeOverLeases].
  long number() {
    return number;
  }

  /// Whether neither the leader nor the members have changed since it began.
  boolean isUnderWay() {
    Engine.Status status = replica.status();
    return !hasFailed
        && status.leads()
        && status.epoch() == start.epoch()
        && status.configurationIndex() == start.configurationIndex()
        && (number == 0 || number == replica.store().leaseTakeover());
  }

  /// Gives up, because it is no longer under way. Its command may still be executed.
  void abandon() {
    hasFailed = true;
    if (number != 0) {
      renewals.handover().passOn(number);
    }
  }

  private void ask() {
    replica.tell(new LeaseNotice.Collect(number).encode());
  }

  /// To be called regularly.
  ///
  /// @return whether this member leads the leases from now on
  boolean isDone() {
    if (number == 0) {
      return false;
    }
    List<LeaseNotice.Known> handedOver = renewals.handover().renewalsBefore(number);
    if (!handedOver.isEmpty()) {
      handedOver.forEach(renewals::learn);
      renewals.lead(number, true);
      return true;
    }
    long now = nanoTime.getAsLong();
    Configuration members = start.configuration();
    boolean isKnown = members.isQuorum(complete::contains);
    boolean canBeKnown =
        members.isQuorum(member -> complete.contains(member) || !answered.contains(member));
    boolean isOver = !canBeKnown || now - executedAt >= COLLECT_NANOS;
    if (isKnown || (isOver && members.isQuorum(answered::contains))) {
      renewals.lead(number, isKnown);
      return true;
    }
    if (repetition.isDue(now)) {
      ask();
    }
    return false;
  }

  void receive(NodeId from, LeaseNotice.Known known) {
    if (known.takeover() == number) {
      repetition.answered(nanoTime.getAsLong());
      renewals.learn(known);
      Set<Integer> received = parts.computeIfAbsent(from, _ -> new HashSet<>());
      received.add(known.part());
      if (received.size() >= known.parts()) { // fewer are left after a restart
        answered(from, known.forgetful());
      }
    }
  }

  private void answered(NodeId member, boolean isForgetful) {
    answered.add(member);
    if (!isForgetful) {
      complete.add(member);
    }
  }
}
