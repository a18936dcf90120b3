package io.quorate.runtime;

import static org.apiguardian.api.API.Status.INTERNAL;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.MemberNotice;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// Brings one group to wanted members, by the steps of [MemberSteps#next]. Each step is derived
/// from the committed configuration, so the driver of another node can continue after a crash, or
/// after a step has removed the leader.
///
/// 1. Note the group's commit index, and choose a step.
/// 2. Ask the leader for objections. It objects while a new voter has not caught up or is down,
///    while too few of the future voters are available, and while none of them has an intact copy.
///    The next attempt then chooses another step.
/// 3. [Read the goal again][Goal#readAgain], and continue only if it still needs the step.
/// 4. Propose the step for the noted commit index.
///
/// So the members never return to an older goal: if another driver has followed a newer goal since
/// that commit index, the group refuses the proposal.
///
/// Used on the node's thread.
@API(status = INTERNAL)
public final class MemberDriver {
  /// The members that a group should have.
  @FunctionalInterface
  public interface Goal {
    /// The wanted members of a group that has the `current` ones.
    Configuration wantedFor(Configuration current);

    /// Reads the goal linearizably, if it can change. The reply is empty if the read fails.
    default void readAgain(Consumer<Optional<Goal>> reply) {
      reply.accept(Optional.of(this));
    }
  }

  /// A step, and the status of the group from which it was derived.
  private record Step(Engine.Status basis, Configuration target) {
    List<NodeId> newVoters() {
      return MemberSteps.minus(target.voters(), basis.configuration().voters());
    }
  }

  private final Group<?, ?> group;
  private final @Nullable BiConsumer<NodeId, MemberNotice> sendToLeader;
  private boolean isStepUnderWay;

  /// Selects among the possible steps.
  private int refusedSteps;

  private Supplier<String> lastObstacle;

  /// A driver that acts only while this node leads the group. Every member needs one.
  public MemberDriver(Group<?, ?> group) {
    this(group, null);
  }

  /// @param sendToLeader lets the driver act while another node leads
  MemberDriver(Group<?, ?> group, @Nullable BiConsumer<NodeId, MemberNotice> sendToLeader) {
    this.group = group;
    this.sendToLeader = sendToLeader;
    this.lastObstacle =
        () -> "the leader of group %d has not answered yet".formatted(group.number());
  }

  /// Whether the configuration in force is committed and not joint.
  public static boolean isSettled(Engine.Status status) {
    return status.configurationIndex() <= status.commitIndex() && !status.configuration().isJoint();
  }

  private static boolean isKnownAndSettled(Engine.Status status) {
    return isSettled(status) && !status.configuration().equals(Configuration.UNKNOWN);
  }

  /// Whether an answer of [Group#objectionTo] permits the change.
  public static boolean permits(Outcome<Optional<ChangeRefused.Reason>> answer) {
    return answer instanceof Outcome.Done(var objection, _) && objection.isEmpty();
  }

  /// Whether the group has committed the wanted members, as far as this replica knows.
  public boolean hasReached(Goal goal) {
    Engine.Status status = group.status().engine();
    return isKnownAndSettled(status) && nextSteps(status, goal).isEmpty();
  }

  /// Whether a step may still change the members, perhaps for an earlier goal.
  public boolean isStepUnderWay() {
    return isStepUnderWay;
  }

  /// Begins the next step, unless one is under way. To be called regularly.
  public void advance(Goal goal) {
    Engine.Status basis = group.status().engine();
    boolean mayAct = basis.leads() || (sendToLeader != null && basis.leader().isPresent());
    if (isStepUnderWay || !mayAct || !isKnownAndSettled(basis)) {
      return;
    }
    List<Configuration> targets = nextSteps(basis, goal);
    if (!targets.isEmpty()) {
      isStepUnderWay = true;
      Step step = new Step(basis, targets.get(Math.floorMod(refusedSteps, targets.size())));
      var _ =
          objectionTo(group, basis, step.target, true)
              .thenAccept(answer -> {
                lastObstacle = () -> explain(step, answer);
                if (permits(answer)) {
                  goal.readAgain(latestGoal -> propose(step, latestGoal));
                } else {
                  refusedSteps++;
                  isStepUnderWay = false;
                }
              });
    }
  }

  private static List<Configuration> nextSteps(Engine.Status status, Goal goal) {
    return MemberSteps.next(status.configuration(), goal.wantedFor(status.configuration()));
  }

  /// As [Group#objectionTo], but a strict check also objects to a new voter that is down.
  ///
  /// A vote for a learner that has caught up and then stopped would leave a quorum, but lower the
  /// fault tolerance. The learner is available if it could be a quorum on its own.
  public static CompletableFuture<Outcome<Optional<ChangeRefused.Reason>>> objectionTo(
      Group<?, ?> group, Engine.Status status, Configuration target, boolean strict) {
    long basis = status.commitIndex();
    List<NodeId> newVoters = new Step(status, target).newVoters();
    if (!strict || newVoters.isEmpty()) {
      return group.objectionTo(target, basis, strict);
    }
    return group
        .objectionTo(MemberSteps.ofVoters(newVoters, status.configuration().members()), basis, true)
        .thenCompose(answer ->
            permits(answer) || needsMoreVoters(answer)
                ? group.objectionTo(target, basis, true)
                : CompletableFuture.completedFuture(answer));
  }

  /// A group with fixed sizes of quorums cannot be asked about a single voter.
  private static boolean needsMoreVoters(Outcome<Optional<ChangeRefused.Reason>> answer) {
    return answer instanceof Outcome.Done(var objection, _)
        && objection.equals(Optional.of(ChangeRefused.Reason.INVALID_QUORUMS));
  }

  private void propose(Step step, Optional<Goal> latestGoal) {
    long basis = step.basis.commitIndex();
    if (latestGoal.isEmpty() || !nextSteps(step.basis, latestGoal.get()).contains(step.target)) {
      isStepUnderWay = false;
    } else if (sendToLeader == null || step.basis.leads()) {
      var _ = group.changeMembers(step.target, basis, true).thenRun(() -> isStepUnderWay = false);
    } else {
      sendToLeader.accept(
          step.basis.leader().orElseThrow(),
          new MemberNotice.Change(group.number(), step.target, basis));
      isStepUnderWay = false;
    }
  }

  /// Why the group has not reached its goal yet, for operators.
  public String obstacle() {
    Engine.Status status = group.status().engine();
    if (!isSettled(status)) {
      return "group %d has not committed %s".formatted(group.number(), status.configuration());
    }
    return status.leader().isEmpty() ? noLeader(group) : lastObstacle.get();
  }

  private String explain(Step step, Outcome<Optional<ChangeRefused.Reason>> answer) {
    if (!(answer instanceof Outcome.Done(var objection, _))) {
      return noLeader(group);
    }
    if (objection.isEmpty()) {
      return "node %s, the leader of group %d, has not made the change; it may need an upgrade"
          .formatted(step.basis.leader().orElseThrow(), group.number());
    }
    if (objection.get() == ChangeRefused.Reason.LEARNER_BEHIND) {
      return "node %s is a learner of group %d and has not caught up; it has to run, and to join that group"
          .formatted(step.newVoters().getFirst(), group.number());
    }
    Optional<HeldChange> held =
        group.heldChange().filter(change -> change.explains(step.target, objection.get()));
    if (held.isPresent()) {
      return held.get().describe("group " + group.number(), node -> "node " + node)
          + "; wait, or accept the loss of values with forceRemoveNode";
    }
    if (objection.get() == ChangeRefused.Reason.QUORUM_AT_RISK) {
      return "too few of the members %s of group %d are running"
          .formatted(step.target, group.number());
    }
    return "the leader of group %d refuses %s: %s"
        .formatted(group.number(), step.target, objection.get());
  }

  static String noLeader(Group<?, ?> group) {
    return "this node reaches no leader of group %d".formatted(group.number());
  }
}
