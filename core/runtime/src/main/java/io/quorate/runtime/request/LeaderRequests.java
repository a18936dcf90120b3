package io.quorate.runtime.request;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Event;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.Event.TransferRefused;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Doubt;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.replica.Replica;
import io.quorate.runtime.request.LeaderRequest.Change;
import io.quorate.runtime.request.LeaderRequest.ChangeCheck;
import io.quorate.runtime.request.LeaderRequest.Transfer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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

  private final Replica<?, ?> replica;
  private final Node node;
  private final PendingRequests pending;
  private final RequestQueue.GroupPart open;

  /// What the engine gets with the next step.
  private final List<LeaderRequest<?>> forNextStep = new ArrayList<>();

  /// @param open counts the requests of the replica
  public LeaderRequests(
      Replica<?, ?> replica, Node node, PendingRequests pending, RequestQueue.GroupPart open) {
    this.replica = replica;
    this.node = node;
    this.pending = pending;
    this.open = open;
  }

  RequestQueue.GroupPart open() {
    return open;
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
  public void changeMembers(
      LongFunction<Input.ChangeMembers> input,
      Consumer<Outcome<Optional<ChangeRefused.Reason>>> reply) {
    node.requests.submit(new Change(this, input, reply));
  }

  /// See [io.quorate.runtime.Group#objectionTo].
  public void checkChange(
      Configuration target,
      long basis,
      boolean strict,
      Consumer<Outcome<Optional<ChangeRefused.Reason>>> reply) {
    node.requests.submit(new ChangeCheck(this, changeTo(target, basis, strict), reply));
  }

  private LongFunction<Input.ChangeMembers> changeTo(
      Configuration target, long basis, boolean strict) {
    return number ->
        new Input.ChangeMembers(new RequestId(node.origin, number), target, basis, strict);
  }

  /// See [io.quorate.runtime.Group#transferLeadership].
  public void transferLeadership(
      NodeId target, Consumer<Outcome<Optional<TransferRefused.Reason>>> reply) {
    node.requests.submit(new Transfer(this, target, reply));
  }

  void enter(LeaderRequest<?> request, long now) {
    switch (request) {
      case Change change -> replica.changeMembers(change.input.apply(add(change, now)));
      case Transfer transfer ->
          replica.transferLeadership(
              new Input.TransferLeadership(add(transfer, now), transfer.target));
      case ChangeCheck check -> ask(check, now);
    }
  }

  private long add(LeaderRequest<?> request, long now) {
    request.endAt(now + node.options.requestTimeout().toNanos());
    request.givenIn(NOT_YET);
    forNextStep.add(request);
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

  public void refused(Event.TransferRefused refusal) {
    pending
        .remove(refusal.number(), Transfer.class)
        .ifPresent(transfer -> object(transfer, refusal.reason()));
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
  /// [Node#origin].
  private void ask(ChangeCheck check, long now) {
    check.endAt(now + node.options.engineOptions().electionTimeout().toNanos());
    long number = pending.add(check);
    Input.ChangeMembers change = check.input.apply(number);
    node.replicas.activate(replica);
    if (replica.leader.isSelf()) {
      answered(number + node.origin, replica.objectionTo(change));
    } else if (replica.leader.isKnown()) {
      node.outbox.send(
          replica.leader.id().orElseThrow(),
          new PeerMessage.ChangeCheckRequest(
              replica.group,
              number + node.origin,
              change.target(),
              change.basis(),
              change.strict()));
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
    node.outbox.send(
        from,
        new PeerMessage.ChangeCheckResponse(
            replica.group, request.number(), replica.objectionTo(change)));
  }

  public void answered(long number, Optional<ChangeRefused.Reason> objection) {
    pending
        .remove(number - node.origin, ChangeCheck.class)
        .ifPresent(check -> node.requests.end(check, new Outcome.Done<>(objection, 0)));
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
    node.requests.end(request, new Outcome.Unknown<>(doubt));
  }

  private <E> void object(LeaderRequest<E> request, E objection) {
    node.requests.end(request, new Outcome.Done<>(Optional.of(objection), 0));
  }

  private <E> void done(LeaderRequest<E> request, long index) {
    node.requests.end(request, new Outcome.Done<>(Optional.empty(), index));
  }

  private <E> void refuse(LeaderRequest<E> request, Reason reason) {
    node.requests.end(request, new Outcome.Refused<>(reason));
  }

  private <E, T extends LeaderRequest<E>> void endIf(
      Class<T> kind, Predicate<T> condition, Doubt doubt) {
    for (LeaderRequest<E> request : pending.removeIf(kind, condition)) {
      node.requests.end(request, new Outcome.Unknown<>(doubt));
    }
  }
}
