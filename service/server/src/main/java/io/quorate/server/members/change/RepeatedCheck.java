package io.quorate.server.members.change;

import io.quorate.bytes.Backoff;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.runtime.Outcome;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Asks the leader of a group again for its objection to a change of the members, until the answer
/// is final.
///
/// A leader may object only for a moment:
///
/// - A new leader counts on no member before that member has acknowledged something.
/// - A member may have just reconnected.
/// - A new voter is a learner in each group until it has the log of that group. When it votes in
///   one group, others may need a few more heartbeats.
///
/// So an objection is final when leaders have repeated it for an election timeout. Those that end
/// by themselves, such as "another change is in progress", are repeated until the deadline.
final class RepeatedCheck {
  private static final Backoff BACKOFF = Backoff.constant(Duration.ofMillis(20));

  private static final Set<ChangeRefused.Reason> TRANSIENT =
      EnumSet.of(
          ChangeRefused.Reason.NOT_LEADER,
          ChangeRefused.Reason.TRANSFER_UNDER_WAY,
          ChangeRefused.Reason.NO_COMMIT_IN_TERM,
          ChangeRefused.Reason.CHANGE_UNDER_WAY,
          ChangeRefused.Reason.MEMBERS_CHANGED);

  private final Consumer<Consumer<Outcome<Optional<ChangeRefused.Reason>>>> ask;
  private final Scheduler scheduler;
  private final Duration electionTimeout;
  private final long deadline;
  private final Consumer<Outcome<Optional<ChangeRefused.Reason>>> reply;

  /// When an objection that is not transient becomes final.
  private long finalAt;

  /// @param ask passes the answer of the leader to its argument
  /// @param deadline when every objection becomes final, in the time of the scheduler
  /// @param reply receives the final answer
  RepeatedCheck(
      Consumer<Consumer<Outcome<Optional<ChangeRefused.Reason>>>> ask,
      Scheduler scheduler,
      Duration electionTimeout,
      long deadline,
      Consumer<Outcome<Optional<ChangeRefused.Reason>>> reply) {
    this.ask = ask;
    this.scheduler = scheduler;
    this.electionTimeout = electionTimeout;
    this.deadline = deadline;
    this.reply = reply;
  }

  /// @param first what the leader has answered already
  void begin(Outcome<Optional<ChangeRefused.Reason>> first) {
    finalAt = scheduler.nanoTime() + electionTimeout.toNanos();
    answered(first);
  }

  private void answered(Outcome<Optional<ChangeRefused.Reason>> answer) {
    long now = scheduler.nanoTime();
    if (isTransient(answer)) {
      finalAt = now + electionTimeout.toNanos();
    }
    boolean isFinal = now - finalAt >= 0 || now + BACKOFF.maxNanos() - deadline >= 0;
    if (isObjection(answer) && !isFinal) {
      scheduler.schedule(BACKOFF.pause(scheduler::random), () -> ask.accept(this::answered));
    } else {
      reply.accept(answer);
    }
  }

  private static boolean isObjection(Outcome<Optional<ChangeRefused.Reason>> answer) {
    return isTransient(answer)
        || (answer instanceof Outcome.Done(var objection, _) && objection.isPresent());
  }

  private static boolean isTransient(Outcome<Optional<ChangeRefused.Reason>> answer) {
    return switch (answer) {
      case Outcome.Refused(var reason) -> reason == Outcome.Reason.NO_LEADER;
      case Outcome.Unknown<?> _ -> false;
      case Outcome.Done(var objection, _) -> objection.filter(TRANSIENT::contains).isPresent();
    };
  }
}
