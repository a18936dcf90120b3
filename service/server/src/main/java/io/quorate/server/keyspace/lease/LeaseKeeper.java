package io.quorate.server.keyspace.lease;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.server.base.visit.Visit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Decides when the leases of a keyspace end. Each member has one for each keyspace.
///
/// Only the leader of the keyspace's group renews leases and lets them expire. A renewal is not
/// written to the log. The leader sends it to the other members, and answers the client when a
/// quorum has stored it in memory. One round carries all renewals that wait.
///
/// A new leader asks the others what they have stored. Any two quorums share a member, so it learns
/// of every renewal that a client was told of, and no lease ends early:
///
/// | | member 1 | member 2 | member 3 |
/// | --- | --- | --- | --- |
/// | leads | renews lease 7 at 5.0 s | stores 7: 5.0 s | is cut off |
/// | | answers the client | | |
/// | | fails | answers: 7: 5.0 s | leads, and asks |
/// | | | | lease 7 was renewed at 5.0 s |
///
/// After a change of the members the leader sends all renewals again. A new leader relies only on
/// members that have received these, because a quorum of the present members may share none with a
/// quorum of earlier ones. But a leader that leaves office alive hands all its renewals over
/// ([LeaseHandover]), so a move of the keyspace resets no lease.
///
/// A member stores renewals only from the leader that it follows in the log. So a leader that was
/// deposed without noticing it, for example because its process was paused, cannot renew a lease.
/// Nor can it end one: the command for that names the last takeover that the leader knows, and the
/// store refuses it after a later one ([io.quorate.kv.Command.ExpireLease]).
///
/// *Time.* The leader measures the group's time and sends it along. A new leader continues with the
/// time of the last leader that the members know, as soon as it can renew leases. So they do not
/// age while there is no leader, nor while the leader's process is paused.
///
/// *Late, never early.* A lease lives up to a second longer after a change of the leader. It lives
/// as long as if it were renewed then if nobody can tell when it was: if a quorum was restarted, if
/// the leader failed a moment after a change of the members, or if the lease was granted a moment
/// before.
///
/// All methods are called on the node's thread.
public final class LeaseKeeper {
  /// A question of a client.
  ///
  /// @param until when it is given up, in nanoseconds
  private record Pending(
      LeaseNotice.Question question,
      long until,
      Repetition repetition,
      Consumer<Optional<List<LeaseTime>>> reply) {}

  /// A new leader that asks what this member has stored.
  private record Collector(NodeId leader, long takeover) {}

  private final LeaseReplica replica;
  private final LongSupplier nanoTime;
  private final RenewalTable renewals;

  /// What this member does while it leads; first it takes over.
  private Optional<LeaseTakeover> takeover = Optional.empty();

  private Optional<LeaseLeader> leader = Optional.empty();

  /// Waits until this member has applied the takeover.
  private Optional<Collector> collector = Optional.empty();

  private final Map<Long, Pending> pending = new LinkedHashMap<>();
  private boolean hasEnded;

  /// The number of the last question. The first one is random, so that an answer to a question from
  /// before a restart is not taken for another one.
  private long lastNumber;

  private long lastRetry;

  /// The takeover of the last leader that has sent renewals to this member.
  private long followed;

  /// @param nanoTime monotonic time
  /// @param origin a random number that identifies this run of the process
  public LeaseKeeper(LeaseReplica replica, LongSupplier nanoTime, long origin) {
    this.replica = replica;
    this.nanoTime = nanoTime;
    this.renewals = new RenewalTable(replica);
    this.lastRetry = nanoTime.getAsLong();
    this.lastNumber = origin >>> 2;
  }

  // ---- clients

  /// Asks how long leases will live.
  ///
  /// @param renews whether to renew them
  /// @param timeoutNanos how long to wait for the answer of a leader
  /// @param reply gets the leases in the same order, or nothing if there is no answer in time
  public void ask(
      List<Long> leases,
      boolean renews,
      long timeoutNanos,
      Consumer<Optional<List<LeaseTime>>> reply) {
    if (hasEnded) {
      reply.accept(Optional.empty());
      return;
    }
    LeaseNotice.Question question = new LeaseNotice.Question(++lastNumber, renews, leases);
    long now = nanoTime.getAsLong();
    Pending asked = new Pending(question, now + timeoutNanos, new Repetition(now, 1), reply);
    pending.put(question.number(), asked);
    send(question);
  }

  private void send(LeaseNotice.Question question) {
    NodeId self = replica.status().self();
    leader()
        .ifPresentOrElse(
            here -> here.ask(self, question, leases -> answered(question.number(), leases)),
            () ->
                replica
                    .status()
                    .leader()
                    .filter(other -> !other.equals(self))
                    .ifPresent(other -> replica.tell(other, question.encode())));
  }

  private void answered(long number, List<LeaseTime> leases) {
    Pending asked = pending.remove(number);
    if (asked != null) {
      asked.reply.accept(Optional.of(leases));
    }
  }

  /// Repeats questions that a leader may not have received, and gives up old ones.
  private void retry() {
    long now = nanoTime.getAsLong();
    if (pending.isEmpty() || now - lastRetry < Repetition.PAUSE_NANOS_MIN) {
      return;
    }
    lastRetry = now;
    for (Pending asked : List.copyOf(pending.values())) {
      if (now - asked.until >= 0) {
        pending.remove(asked.question.number());
        asked.reply.accept(Optional.empty());
      } else if (asked.repetition.isDue(now)) {
        send(asked.question);
      }
    }
  }

  /// Repeats questions at once, because a new leader can answer them.
  private void askNewLeader() {
    List.copyOf(pending.values()).forEach(asked -> send(asked.question));
  }

  /// Gives up all questions, because the keyspace was dropped or has moved.
  public void end() {
    hasEnded = true;
    List<Pending> unanswered = List.copyOf(pending.values());
    pending.clear();
    unanswered.forEach(asked -> asked.reply.accept(Optional.empty()));
  }

  public boolean hasEnded() {
    return hasEnded;
  }

  // ---- time

  /// When [#tick] has work. Each method and each change of the replica may change that time.
  public long nextTick() {
    if (takeover.isPresent()
        || (collector.isPresent() && replica.store().leaseTakeover() >= collector.get().takeover)
        || (leader.isPresent() ? !leader.get().isInOffice() : needsTakeover())) {
      return Visit.NOW;
    }
    return Math.min(
        leader.isPresent() ? leader.get().nextTick() : Visit.NEVER,
        pending.isEmpty() ? Visit.NEVER : lastRetry + Repetition.PAUSE_NANOS_MIN);
  }

  private boolean needsTakeover() {
    return LeaseTakeover.isPossible(replica.status()) && replica.store().hasUsedLeases();
  }

  /// To be called at the [#nextTick], and after the replica has changed.
  public void tick() {
    leaveOfficeIfDeposed();
    report();
    if (takeover.filter(LeaseTakeover::isDone).isPresent()) {
      leader = takeover.map(done -> new LeaseLeader(replica, renewals, done.number(), nanoTime));
      takeover = Optional.empty();
      askNewLeader();
    }
    leader.ifPresent(LeaseLeader::tick);
    if (leader.isEmpty() && takeover.isEmpty() && needsTakeover()) {
      takeover = Optional.of(new LeaseTakeover(replica, renewals, nanoTime));
    }
    retry();
  }

  private Optional<LeaseLeader> leader() {
    return leader.filter(LeaseLeader::isInOffice);
  }

  // ---- notices

  /// Whether a notice of the keyspace's group is for the leases.
  public static boolean isForLeases(Bytes notice) {
    return notice.length() > Long.BYTES && notice.word(0) == 0;
  }

  public void receive(NodeId from, Bytes notice) {
    LeaseNotice.decode(notice).ifPresent(message -> receive(from, message));
  }

  private void receive(NodeId from, LeaseNotice message) {
    switch (message) {
      case LeaseNotice.Collect(var number) -> {
        leaveOfficeIfDeposed();
        collector = Optional.of(new Collector(from, number));
        report();
      }
      case LeaseNotice.Known known -> {
        takeover.filter(LeaseTakeover::isUnderWay).ifPresent(mine -> mine.receive(from, known));
        tick(); // the takeover may be done
      }
      case LeaseNotice.Handover(var table) -> renewals.handover().receive(table);
      case LeaseNotice.Renewed renewal -> {
        renewals.store(from, renewal);
        boolean isFromLeader = replica.status().leader().filter(from::equals).isPresent();
        if (isFromLeader && renewal.takeover() > followed) {
          followed = renewal.takeover();
          askNewLeader();
        }
      }
      case LeaseNotice.Stored stored -> leader().ifPresent(mine -> mine.receive(from, stored));
      case LeaseNotice.Question question ->
          leader()
              .ifPresent(mine ->
                  mine.ask(
                      from,
                      question,
                      leases ->
                          replica.tell(
                              from, new LeaseNotice.Answer(question.number(), leases).encode())));
      case LeaseNotice.Answer(var number, var leases) -> answered(number, leases);
    }
  }

  /// Hands the renewals over if this member has ceased to lead.
  public void leaveOfficeIfDeposed() {
    if (leader.isPresent() && !leader.get().isInOffice()) {
      leader.get().handOver();
      leader = Optional.empty();
    }
    if (takeover.isPresent() && !takeover.get().isUnderWay()) {
      takeover.get().abandon();
      takeover = Optional.empty();
    }
  }

  private void report() {
    collector
        .filter(asking -> replica.store().leaseTakeover() >= asking.takeover)
        .ifPresent(asking -> {
          collector = Optional.empty();
          renewals.report(asking.leader, asking.takeover);
        });
  }
}
