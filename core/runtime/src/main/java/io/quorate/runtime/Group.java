package io.quorate.runtime;

import static org.apiguardian.api.API.Status.INTERNAL;
import static org.apiguardian.api.API.Status.STABLE;

import com.google.errorprone.annotations.CheckReturnValue;
import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.Event.TransferRefused;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.peer.LeaderPlacement;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.recovery.GroupBackup;
import io.quorate.runtime.replica.Replica;
import io.quorate.runtime.request.Commands;
import io.quorate.runtime.request.RequestFuture;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apiguardian.api.API;

/// A client's handle on a group, at one node. Any node of the group will do: it forwards commands
/// to the leader and answers when it has applied them itself.
///
/// May be used by any thread. Callbacks, and what depends on a future, run on the node's thread, or
/// on the caller's if the request is refused at once. They must not block: waiting for another
/// request there throws an [IllegalStateException]. Use [CompletableFuture#thenCompose] instead, or
/// [CompletableFuture#thenApplyAsync]. A callback that throws stops the node, after all other
/// requests that end at the same time have got their answers. A command's future always completes
/// with an outcome, never with an exception.
///
/// @param <S> the state machine
/// @param <R> the result of its commands
@API(status = STABLE)
public final class Group<S extends StateMachine<R>, R> {
  private final NodeContext context;
  private final LeaderPlacement placement;
  private final Replica<S, R> replica;

  /// Called by the node.
  @API(status = INTERNAL)
  @SuppressWarnings("exports") // only a node can call it
  public Group(NodeContext context, LeaderPlacement placement, Replica<S, R> replica) {
    this.context = context;
    this.placement = placement;
    this.replica = replica;
  }

  /// The number of the group, as on all nodes.
  public long number() {
    return replica.group();
  }

  /// The greatest length of a command in bytes.
  public int commandBytesMax() {
    return context.options().commandBytesMax();
  }

  /// Executes a command once.
  ///
  /// @throws IllegalArgumentException if it is longer than [NodeOptions#commandBytesMax], or the
  ///   state machine [cannot read it][StateMachine#objectionTo]
  public void submit(Bytes command, Consumer<Outcome<R>> reply) {
    submit(Commands.UNKNOWN_CLIENT, command, reply);
  }

  /// As [#submit(Bytes, Consumer)], but only the commands of one client stay in order. So a short
  /// one need not wait for long ones of other clients on a slow link to the leader.
  ///
  /// @param client equal for all commands of a client
  public void submit(Object client, Bytes command, Consumer<Outcome<R>> reply) {
    submit(client, command, false, attempts -> reply.accept(attempts.last()));
  }

  /// As [#submit(Bytes, Consumer)], for a command that may be executed more than once without harm.
  /// It is given to one leader after another until it is known to have been executed, or the
  /// request times out. If it is done, no copy of it takes effect later. Until then, a copy may
  /// follow commands that were submitted after it.
  ///
  /// @throws IllegalArgumentException if it is longer than [NodeOptions#commandBytesMax], or the
  ///   state machine [cannot read it][StateMachine#objectionTo]
  public void submitIdempotent(Bytes command, Consumer<Attempts<R>> reply) {
    submitIdempotent(Commands.UNKNOWN_CLIENT, command, reply);
  }

  /// As [#submitIdempotent(Bytes, Consumer)], but only the commands of one client stay in order;
  /// see [#submit(Object, Bytes, Consumer)].
  public void submitIdempotent(Object client, Bytes command, Consumer<Attempts<R>> reply) {
    submit(client, command, true, reply);
  }

  private void submit(
      Object client, Bytes command, boolean idempotent, Consumer<Attempts<R>> reply) {
    if (command.length() > commandBytesMax()) {
      throw new IllegalArgumentException(
          "a command of %d bytes is longer than the %d allowed"
              .formatted(command.length(), commandBytesMax()));
    }
    replica.submit(client, command, idempotent, reply);
  }

  /// As [#submit(Bytes, Consumer)].
  @CheckReturnValue
  public CompletableFuture<Outcome<R>> submit(Bytes command) {
    CompletableFuture<Outcome<R>> future = new RequestFuture<>();
    submit(command, future::complete);
    return future;
  }

  /// Reads the state: `question` runs on the node's thread between two commands, and must neither
  /// change the state nor keep a reference to it. If it throws, the node stops.
  public <A> void query(
      Consistency consistency, Function<S, A> question, Consumer<Outcome<A>> reply) {
    replica.query(consistency, _ -> true, unmoved(question), reply, stopping(reply));
  }

  /// As [#query(Consistency, Function, Consumer)]. If `question` throws, the future fails with
  /// that, and the node continues.
  @CheckReturnValue
  public <A> CompletableFuture<Outcome<A>> query(Consistency consistency, Function<S, A> question) {
    CompletableFuture<Outcome<A>> future = new RequestFuture<>();
    Consumer<Throwable> onError = future::completeExceptionally;
    replica.query(consistency, _ -> true, unmoved(question), future::complete, onError);
    return future;
  }

  /// As [#query(Consistency, Function, Consumer)], but reads the first state that is as new as
  /// `consistency` demands and for which `awaited` holds. `question` also gets the greatest
  /// possible age of that state. If no such state comes within [NodeOptions#requestTimeout], the
  /// query is refused with [Outcome.Reason#STATE_NOT_REACHED].
  ///
  /// @param awaited called on the node's thread after each step that has changed the state; must be
  ///   quick, change nothing, and not throw
  public <A> void queryWhen(
      Consistency consistency,
      Predicate<S> awaited,
      BiFunction<S, Staleness, A> question,
      Consumer<Outcome<A>> reply) {
    replica.query(consistency, awaited, question, reply, stopping(reply));
  }

  /// As [#queryWhen(Consistency, Predicate, BiFunction, Consumer)]. If something throws, only the
  /// future fails.
  @CheckReturnValue
  public <A> CompletableFuture<Outcome<A>> queryWhen(
      Consistency consistency, Predicate<S> awaited, Function<S, A> question) {
    CompletableFuture<Outcome<A>> future = new RequestFuture<>();
    Consumer<Throwable> onError = future::completeExceptionally;
    replica.query(consistency, awaited, unmoved(question), future::complete, onError);
    return future;
  }

  /// If a question throws, the node stops, and the client gets the same answer as all others.
  private static <A> Consumer<Throwable> stopping(Consumer<Outcome<A>> reply) {
    return cause -> {
      reply.accept(new Outcome.Refused<>(Outcome.Reason.STOPPED));
      if (cause instanceof RuntimeException exception) {
        throw exception;
      }
    };
  }

  /// Ignores the age of the state.
  private static <S, A> BiFunction<S, Staleness, A> unmoved(Function<S, A> question) {
    return (state, _) -> question.apply(state);
  }

  /// Changes the members, to any set. The rules are those of
  /// [io.quorate.protocol.Input.ChangeMembers]. Only the leader can do this: another replica
  /// objects with `NOT_LEADER`, and its [#status] names the leader.
  ///
  /// If the state machine [repairs its files][StateMachine#repairsFiles], a member leaves only when
  /// a remaining voter has confirmed an intact copy; until then the objection is `QUORUM_AT_RISK`,
  /// also without `strict`. A voter that is to be the only one has to be a member already.
  ///
  /// @param basis the commit index that was known when `target` was made from the present members,
  ///   see [io.quorate.protocol.Engine.Status#commitIndex]: if the members have changed since then,
  ///   the leader objects
  /// @param strict whether the leader objects to a change that would leave the group without a
  ///   quorum
  /// @return done, with the leader's objection or nothing; if it objects, nothing has changed
  @CheckReturnValue
  public CompletableFuture<Outcome<Optional<ChangeRefused.Reason>>> changeMembers(
      Configuration target, long basis, boolean strict) {
    CompletableFuture<Outcome<Optional<ChangeRefused.Reason>>> future = new RequestFuture<>();
    replica.changeMembers(target, basis, strict, future::complete);
    return future;
  }

  /// Asks what the leader would object to such a change, if anything, and changes nothing. Any
  /// replica can do this. Without an answer the outcome is refused.
  @CheckReturnValue
  public CompletableFuture<Outcome<Optional<ChangeRefused.Reason>>> objectionTo(
      Configuration target, long basis, boolean strict) {
    CompletableFuture<Outcome<Optional<ChangeRefused.Reason>>> future = new RequestFuture<>();
    replica.checkChange(target, basis, strict, future::complete);
    return future;
  }

  /// The change that the leader has just refused to keep the last good copy, if this replica leads
  /// or has asked it.
  @API(status = INTERNAL)
  public Optional<HeldChange> heldChange() {
    return replica.heldChange();
  }

  /// Whether this replica is reading all its files for a change of the members, or has just done
  /// so. To be called on the node's thread.
  @API(status = INTERNAL)
  public boolean isVerifyingCopy() {
    return replica.isVerifyingCopy();
  }

  /// The voters that could take over at once, if this replica leads and no transfer is under way.
  /// Voters that have just restarted come last. To be called on the node's thread.
  public List<NodeId> transferCandidates() {
    return placement.bestFirst(number(), replica.transferCandidates());
  }

  /// Whether this replica is idle and expects no heartbeats. To be called on the node's thread.
  @API(status = INTERNAL)
  public boolean isQuiescent() {
    return replica.isQuiescent();
  }

  /// Begins to transfer the leadership to a voter that has caught up, is as healthy as this node
  /// and leads at least two groups fewer. To be called on the node's thread.
  ///
  /// @param leaderships the number of groups that each node leads
  /// @return that voter, if there is one
  @API(status = INTERNAL)
  public Optional<NodeId> transferToLessBusy(Map<NodeId, Integer> leaderships) {
    Optional<NodeId> target =
        placement.chooseLessBusy(number(), replica.transferCandidates(), leaderships);
    if (target.isPresent()) {
      replica.transferLeadershipTo(target.get());
      context.wakeUp();
    }
    return target;
  }

  /// How much this replica has stored of the snapshot that it fetches; 0 without a fetch. To be
  /// called on the node's thread.
  @API(status = INTERNAL)
  public long fetchedBytes() {
    return replica.fetchedBytes();
  }

  /// Whether this node's log has room for commands. To be called on the node's thread.
  @API(status = INTERNAL)
  public boolean hasLogRoom() {
    return placement.hasRoom(context.self());
  }

  /// Whether the logs of a majority have room for commands, as far as this node knows. To be called
  /// on the node's thread.
  @API(status = INTERNAL)
  public boolean majorityHasLogRoom() {
    return placement.allLogsHaveRoom()
        || status().engine().configuration().isQuorum(placement::hasRoom);
  }

  /// Transfers the leadership to another voter, and completes when that one leads. Only the leader
  /// can do this, as with [#changeMembers].
  @CheckReturnValue
  public CompletableFuture<Outcome<Optional<TransferRefused.Reason>>> transferLeadership(
      NodeId target) {
    CompletableFuture<Outcome<Optional<TransferRefused.Reason>>> future = new RequestFuture<>();
    replica.transferLeadership(target, future::complete);
    return future;
  }

  /// Whether all members are known to understand this version of the peer messages, see
  /// [io.quorate.runtime.codec.PeerMessage.Version]. The version of a member is not known before it
  /// has connected since this node was started. To be called on the node's thread.
  ///
  /// @deprecated internal to the server
  @Deprecated
  public boolean areMembersAtLeast(int version) {
    return replica.areMembersAtLeast(version);
  }

  /// Identifies this run of the process: random, and another one after each start.
  ///
  /// @deprecated internal to the server
  @Deprecated
  public long origin() {
    return context.origin();
  }

  /// Sends the other members a notice outside the log. It may be lost, and members of an older
  /// release do not get it. To be called on the node's thread.
  public void tell(Bytes notice) {
    replica.tell(notice);
  }

  /// As [#tell(Bytes)], but to one member only.
  public void tell(NodeId member, Bytes notice) {
    replica.tell(member, notice);
  }

  /// Sets the listener for the [notices][#tell] of other members, in place of an earlier one. It is
  /// called on the node's thread. To be called before the node runs, or on its thread.
  public void onNotice(BiConsumer<NodeId, Bytes> listener) {
    replica.onNotice(listener);
  }

  /// As [#onNotice], for the members to or from which a connection is lost.
  @API(status = INTERNAL)
  public void onDisconnect(Consumer<NodeId> listener) {
    replica.onDisconnect(listener);
  }

  /// Sets the listener that gets the present and the next [#status], on the node's thread, before
  /// the next one is published. It must be quick, and must not use the group. To be called before
  /// the node runs, or on its thread.
  @API(status = INTERNAL)
  public void onStatus(BiConsumer<ReplicaStatus, ReplicaStatus> listener) {
    replica.onStatus(listener);
  }

  /// The replica's status after its last step.
  public ReplicaStatus status() {
    return replica.status();
  }

  /// The state at one moment, and what a backup says about it.
  record Captured(GroupBackup header, StateMachine.View state) {}

  /// Takes a view of the state, linearizably.
  CompletableFuture<Outcome<Captured>> capture(long cluster) {
    return query(
        Consistency.LINEARIZABLE,
        state ->
            new Captured(
                new GroupBackup(cluster, number(), replica.appliedIndex(), replica.millis()),
                state.view()));
  }

  /// Why [StateMachine.View#writeTo] has failed for the last snapshot of this replica; empty once a
  /// snapshot is written. Meanwhile the node keeps the log, and tries again. Any thread may call
  /// this.
  public Optional<IOException> snapshotFailure() {
    return replica.snapshotFailure();
  }

  /// Starts a snapshot unless one covers all that is applied. To be called on the node's thread.
  ///
  /// @return the index that the snapshot will cover at least
  long requestSnapshot() {
    if (replica.requestSnapshot()) {
      context.wakeUp();
    }
    return replica.appliedIndex();
  }
}
