package io.quorate.runtime.request;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Event;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.Event.TransferRefused;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Doubt;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.CopyCheckRequest.Depth;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.group.KnownLeader;
import io.quorate.runtime.group.KnownMembers;
import io.quorate.runtime.group.Mailbox;
import io.quorate.runtime.peer.Outbox;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.request.LeaderRequest.Change;
import io.quorate.runtime.request.LeaderRequest.ChangeCheck;
import io.quorate.runtime.request.LeaderRequest.Transfer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/// Changes of the members, checks of such changes, and transfers of the leadership, as far as this
/// node's clients have asked for them.
///
/// Owned by the node's thread, except for [#changeMembers], [#checkChange] and
/// [#transferLeadership].
public final class LeaderRequests {
  /// The epoch of a request that the engine gets with the next step: only after the step it is
  /// known in which epoch the engine has judged the request.
  private static final long NOT_YET = Long.MAX_VALUE;

  private final NodeContext context;
  private final Outbox outbox;
  private final CopyGuard copyGuard;
  private final long group;
  private final Engine engine;
  private final Mailbox mailbox;
  private final KnownLeader leader;
  private final KnownMembers members;
  private final RequestQueue queue;
  private final BooleanSupplier mustSnapshotFirst;
  private final PendingRequests pending;
  private final RequestQueue.GroupPart groupPart;

  /// What the engine gets with the next step.
  private final List<LeaderRequest<?>> forNextStep = new ArrayList<>();

  /// @param groupPart counts the requests of the replica
  /// @param mustSnapshotFirst whether members can be added only after the next snapshot
  LeaderRequests(
      NodeContext context,
      Peers peers,
      GroupState state,
      RequestQueue queue,
      PendingRequests pending,
      RequestQueue.GroupPart groupPart,
      BooleanSupplier mustSnapshotFirst,
      CopyGuard copyGuard) {
    this.context = context;
    this.outbox = peers.outbox();
    this.copyGuard = copyGuard;
    this.group = state.group();
    this.engine = state.engine();
    this.mailbox = state.mailbox();
    this.leader = state.leader();
    this.members = state.members();
    this.queue = queue;
    this.pending = pending;
    this.groupPart = groupPart;
    this.mustSnapshotFirst = mustSnapshotFirst;
  }

  RequestQueue.GroupPart groupPart() {
    return groupPart;
  }

  /// See [io.quorate.runtime.Group#changeMembers].
  public void changeMembers(
      Configuration target,
      long basis,
      boolean strict,
      Consumer<Outcome<Optional<ChangeRefused.Reason>>> reply) {
    changeMembers(changeTo(target, basis, strict), reply);
  }

  /// As [#changeMembers(Configuration, long, boolean, Consumer)].
  ///
  /// @param input tells the change when the request enters, given the number of the request
  private void changeMembers(
      LongFunction<Input.ChangeMembers> input,
      Consumer<Outcome<Optional<ChangeRefused.Reason>>> reply) {
    queue.submit(new Change(this, input, reply));
  }

  /// See [io.quorate.runtime.Group#objectionTo].
  public void checkChange(
      Configuration target,
      long basis,
      boolean strict,
      Consumer<Outcome<Optional<ChangeRefused.Reason>>> reply) {
    queue.submit(new ChangeCheck(this, changeTo(target, basis, strict), reply));
  }

  private LongFunction<Input.ChangeMembers> changeTo(
      Configuration target, long basis, boolean strict) {
    return number ->
        new Input.ChangeMembers(new RequestId(context.origin(), number), target, basis, strict);
  }

  /// See [io.quorate.runtime.Group#transferLeadership].
  public void transferLeadership(
      NodeId target, Consumer<Outcome<Optional<TransferRefused.Reason>>> reply) {
    queue.submit(new Transfer(this, target, reply));
  }

  void enter(LeaderRequest<?> request, long now) {
    switch (request) {
      case Change change -> beginChange(change, change.input.apply(add(change, now)));
      case Transfer transfer -> {
        forNextStep.add(transfer);
        beginTransfer(add(transfer, now), transfer.target);
      }
      case ChangeCheck check -> ask(check, now);
    }
  }

  private long add(LeaderRequest<?> request, long now) {
    request.endAt(now + context.options().requestTimeout().toNanos());
    request.givenIn(NOT_YET);
    return pending.add(request);
  }

  /// The engine has made a step and is in this epoch now.
  public void stepped(long epoch) {
    if (!forNextStep.isEmpty()) {
      forNextStep.forEach(request -> request.givenIn(epoch));
      forNextStep.clear();
    }
  }

  // ---- changes

  /// Every change of the members passes here, so none can avoid the guard.
  private void beginChange(Change request, Input.ChangeMembers change) {
    if (copyGuard.guards(change.target())) {
      checkWithCopies(change, Depth.READ_NOW, objection -> propose(request, change, objection));
    } else {
      propose(request, change, Optional.empty());
    }
  }

  /// Gives a change to the engine with the next step, unless its request has ended meanwhile.
  private void propose(
      Change request, Input.ChangeMembers change, Optional<ChangeRefused.Reason> objection) {
    if (objection.isPresent()) {
      refused(new Event.ChangeRefused(change.id(), objection.get()));
    } else if (mustFollowSnapshot(change)) {
      refused(new Event.ChangeRefused(change.id(), ChangeRefused.Reason.CHANGE_UNDER_WAY));
    } else if (pending.get(change.id().sequence(), Change.class).isPresent()) {
      forNextStep.add(request);
      mailbox.add(change);
    }
  }

  /// The copies are checked last, because that may read all files of a member.
  private void checkWithCopies(
      Input.ChangeMembers change, Depth depth, Consumer<Optional<ChangeRefused.Reason>> reply) {
    Optional<ChangeRefused.Reason> objection = objectionTo(change);
    if (objection.isPresent()) {
      reply.accept(objection);
    } else {
      copyGuard.check(change.target(), depth, reply);
    }
  }

  /// Answers a check. One that keeps all members leaves out the copies: a
  /// [io.quorate.runtime.MemberDriver] asks that way whether a learner is available.
  private void check(Input.ChangeMembers change, Consumer<Optional<ChangeRefused.Reason>> reply) {
    Configuration target = change.target();
    if (copyGuard.guards(target)
        && !target.members().containsAll(engine.status().configuration().members())) {
      checkWithCopies(change, Depth.READ_LATELY, reply);
    } else {
      reply.accept(objectionTo(change));
    }
  }

  /// The objection to a change of the members now, if this replica leads.
  private Optional<ChangeRefused.Reason> objectionTo(Input.ChangeMembers change) {
    return mustFollowSnapshot(change)
        ? Optional.of(ChangeRefused.Reason.CHANGE_UNDER_WAY)
        : engine.objectionTo(change);
  }

  private boolean mustFollowSnapshot(Input.ChangeMembers change) {
    return !members.members().containsAll(change.target().members())
        && mustSnapshotFirst.getAsBoolean();
  }

  /// A member rebuilds its disk. The leader proposes the present members once more: when that is
  /// committed, the group has decided something without the votes and entries that the member has
  /// lost. Other replicas leave this to the leader.
  ///
  /// The engine is told that the member is disconnected, though the leader may just have heard of
  /// it. So the leader does not count on it when it judges whether the others can decide.
  ///
  /// @param mayRelease whether the cluster version allows [PeerMessage.NotMember]
  public void rejoinRequested(NodeId member, long number, boolean mayRelease) {
    if (!engine.status().leads()) {
      return;
    }
    changeMembers(
        change -> {
          mailbox.add(new Input.Disconnected(member));
          Engine.Status now = engine.status();
          return new Input.ChangeMembers(
              new RequestId(context.origin(), change),
              now.configuration().withoutOutgoing(),
              now.commitIndex(),
              true);
        },
        outcome -> {
          if (outcome instanceof Outcome.Done(var objection, var index)) {
            Optional<ForgottenLog> forgotten =
                mayRelease && objection.isEmpty()
                    ? logOfNonMember(member, index)
                    : Optional.empty();
            outbox.send(
                member,
                forgotten.isPresent()
                    ? new PeerMessage.NotMember(group, number, forgotten.get())
                    : new PeerMessage.RejoinResponse(group, number, index, objection));
          }
        });
  }

  /// All that a node may have forgotten, if the configuration at this committed entry excludes it.
  private Optional<ForgottenLog> logOfNonMember(NodeId node, long index) {
    if (index < engine.status().baseIndex()) {
      return Optional.empty();
    }
    return engine
        .snapshotHead(index)
        .filter(head -> !head.configuration().isMember(node))
        .map(head -> new ForgottenLog(engine.epoch().number() + 1, head.epoch(), index));
  }

  public void refused(Event.ChangeRefused refusal) {
    pending
        .remove(refusal.id().sequence(), Change.class)
        .ifPresent(change -> object(change, refusal.reason()));
  }

  /// The joint configuration of a change is committed.
  public void joint(long number) {
    pending.get(number, Change.class).ifPresent(change -> change.isJoint = true);
  }

  /// A configuration that is not joint is committed at this index. It completes the change of this
  /// number, if that is one of this node's, and all whose joint configuration was committed before.
  public void configured(Optional<RequestId> own, long index) {
    pending.removeIf(Change.class, change -> change.isJoint).forEach(change -> done(change, index));
    own.flatMap(id -> pending.remove(id.sequence(), Change.class))
        .ifPresent(change -> done(change, index));
  }

  /// The no-op of this epoch is applied. Changes of earlier epochs that are not in the log will
  /// never be.
  public void epochOpened(long epoch) {
    pending
        .removeIf(Change.class, change -> change.epoch() < epoch && !change.isJoint)
        .forEach(change -> refuse(change, Reason.LEADER_CHANGED));
  }

  /// The state is now that of another member's snapshot, which may cover the changes or not.
  public void snapshotInstalled() {
    endIf(Change.class, _ -> true, Doubt.SKIPPED);
  }

  // ---- transfers

  /// Gives a transfer to the engine with the next step.
  ///
  /// @param number of the client's request, or [PendingRequests#NONE]
  public void beginTransfer(long number, NodeId target) {
    leader.transferBegins(target);
    mailbox.add(new Input.TransferLeadership(number, target));
  }

  public void refused(Event.TransferRefused refusal) {
    pending
        .remove(refusal.number(), Transfer.class)
        .ifPresent(transfer -> object(transfer, refusal.reason()));
    if (refusal.reason() != TransferRefused.Reason.TRANSFER_UNDER_WAY) {
      leader.transferFailed();
    }
  }

  /// A node leads this epoch. That ends the transfers of earlier epochs.
  public void leaderChanged(long epoch, NodeId leader) {
    for (Transfer transfer :
        pending.removeIf(Transfer.class, transfer -> transfer.epoch() < epoch)) {
      if (transfer.target.equals(leader)) {
        done(transfer, 0);
      } else {
        refuse(transfer, Reason.LEADER_CHANGED);
      }
    }
  }

  // ---- checks

  /// Sends the check to the leader, which may be another node. An answer names the check by number
  /// only, and may be one to an earlier run of this process. So the numbers in messages begin at
  /// [NodeContext#origin].
  private void ask(ChangeCheck check, long now) {
    check.endAt(now + context.electionTimeoutNanos());
    long number = pending.add(check);
    Input.ChangeMembers change = check.input.apply(number);
    mailbox.activate();
    if (leader.isSelf()) {
      check(change, objection -> answered(number + context.origin(), objection));
    } else if (leader.isKnown()) {
      outbox.send(
          leader.id().orElseThrow(),
          new PeerMessage.ChangeCheckRequest(
              group, number + context.origin(), change.target(), change.basis(), change.strict()));
    } else {
      pending
          .remove(number, ChangeCheck.class)
          .ifPresent(unasked -> refuse(unasked, Reason.NO_LEADER));
    }
  }

  /// Another node's client asks what this replica would object to a change, as the leader.
  public void checkRequested(NodeId from, PeerMessage.ChangeCheckRequest request) {
    Input.ChangeMembers change =
        new Input.ChangeMembers(
            RequestId.NONE, request.target(), request.basis(), request.strict());
    check(
        change,
        objection -> {
          objection.ifPresent(reason -> copyGuard.explain(from, request.target(), reason));
          outbox.send(
              from, new PeerMessage.ChangeCheckResponse(group, request.number(), objection));
        });
  }

  public void answered(long number, Optional<ChangeRefused.Reason> objection) {
    pending
        .remove(number - context.origin(), ChangeCheck.class)
        .ifPresent(check -> queue.end(check, new Outcome.Done<>(objection, 0)));
  }

  // ---- how they end

  public void endOverdue(long now) {
    endIf(request -> request.isOverdue(now), Doubt.TIMED_OUT, Reason.NO_LEADER);
  }

  public void stop() {
    endIf(_ -> true, Doubt.STOPPED, Reason.STOPPED);
  }

  /// A check changes nothing, so one without an answer counts as refused.
  private void endIf(Predicate<LeaderRequest<?>> condition, Doubt doubt, Reason reason) {
    for (LeaderRequest<?> request :
        pending.removeIf(LeaderRequest.class, each -> condition.test(each))) {
      if (request instanceof ChangeCheck) {
        refuse(request, reason);
      } else {
        endUnknown(request, doubt);
      }
    }
  }

  private <E> void endUnknown(LeaderRequest<E> request, Doubt doubt) {
    queue.end(request, new Outcome.Unknown<>(doubt));
  }

  private <E> void object(LeaderRequest<E> request, E objection) {
    queue.end(request, new Outcome.Done<>(Optional.of(objection), 0));
  }

  private <E> void done(LeaderRequest<E> request, long index) {
    queue.end(request, new Outcome.Done<>(Optional.empty(), index));
  }

  private <E> void refuse(LeaderRequest<E> request, Reason reason) {
    queue.end(request, new Outcome.Refused<>(reason));
  }

  private <E, T extends LeaderRequest<E>> void endIf(
      Class<T> kind, Predicate<T> condition, Doubt doubt) {
    for (LeaderRequest<E> request : pending.removeIf(kind, condition)) {
      queue.end(request, new Outcome.Unknown<>(doubt));
    }
  }
}
