package io.quorate.runtime.request;

import io.quorate.protocol.Engine;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.Staleness;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.group.ApplyQueue;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.group.KnownLeader;
import io.quorate.runtime.group.Mailbox;
import io.quorate.runtime.port.NodeContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The queries of one replica's clients. A query waits in the [ReadQueue] until the state is known
/// to be as new as the query demands, and then here if it waits for a state that satisfies a
/// condition.
///
/// Owned by the node's thread, except for [#submit].
public final class Queries<S extends StateMachine<?>> {
  private final NodeContext context;
  private final Engine engine;
  private final Mailbox mailbox;
  private final KnownLeader leader;
  private final ApplyQueue applyQueue;
  private final RequestQueue queue;
  private final ReadQueue<S> reads;
  private final S stateMachine;
  private final RequestQueue.GroupPart groupPart;

  /// The state is new enough for these, but is just being changed, or does not satisfy their
  /// condition.
  private final List<PendingQuery<S, ?>> awaitingQueries = new ArrayList<>();

  /// @param groupPart counts the requests of the replica
  Queries(
      NodeContext context,
      GroupState state,
      S stateMachine,
      RequestQueue queue,
      ReadQueue<S> reads,
      RequestQueue.GroupPart groupPart) {
    this.context = context;
    this.engine = state.engine();
    this.mailbox = state.mailbox();
    this.leader = state.leader();
    this.applyQueue = state.applyQueue();
    this.stateMachine = stateMachine;
    this.queue = queue;
    this.reads = reads;
    this.groupPart = groupPart;
  }

  RequestQueue.GroupPart groupPart() {
    return groupPart;
  }

  /// Submits a query, from any thread.
  ///
  /// @param awaited the condition on the state that is asked
  /// @param onError gets what `awaited` or `question` throws
  public <A> void submit(
      Consistency consistency,
      Predicate<S> awaited,
      BiFunction<S, Staleness, A> question,
      Consumer<Outcome<A>> reply,
      Consumer<Throwable> onError) {
    queue.submit(new PendingQuery<>(this, consistency, awaited, question, reply, onError));
  }

  public boolean isEmpty() {
    return reads.isEmpty() && awaitingQueries.isEmpty();
  }

  void enter(PendingQuery<S, ?> query, Consistency consistency, long now) {
    query.endAt(now + context.options().requestTimeout().toNanos());
    boolean isNewEnough =
        switch (consistency) {
          case Consistency.Linearizable _ -> false;
          case Consistency.Serializable _ -> true;
          case Consistency.Bounded(var bound) -> reads.isWithin(bound, now);
        };
    if (isNewEnough) {
      answer(query, staleness(now));
    } else {
      reads.add(query);
      mailbox.requestStep();
    }
  }

  private void answer(PendingQuery<S, ?> query, Staleness staleness) {
    if (!isStateReadable() || query.waits(stateMachine)) {
      awaitingQueries.add(query);
      mailbox.activate();
    } else {
      queue.left(query);
      try {
        query.answerFrom(stateMachine, applyQueue.appliedIndex(), staleness);
      } catch (RuntimeException | Error e) {
        queue.callbackFailed(e);
      }
    }
  }

  private boolean isStateReadable() {
    return !applyQueue.isBusy() && !applyQueue.isReplaying();
  }

  /// Answers the queries that the state can answer by now.
  ///
  /// @param stateIsNew whether the state has changed since the last time
  public void answer(long now, boolean stateIsNew) {
    boolean isIdle = awaitingQueries.isEmpty() && !reads.isReady(applyQueue.appliedIndex());
    if (isIdle || !isStateReadable()) {
      return;
    }
    List<PendingQuery<S, ?>> ready = new ArrayList<>();
    if (stateIsNew) {
      ready.addAll(takeAwaitingIf(query -> !query.waits(stateMachine)));
    }
    ready.addAll(reads.ready(applyQueue.appliedIndex()));
    if (!ready.isEmpty()) {
      Staleness staleness = staleness(now);
      ready.forEach(query -> answer(query, staleness));
    }
  }

  public void endOverdue(long now) {
    for (PendingQuery<S, ?> query : reads.overdue(now)) {
      context.delays().failedReads().increment();
      refuse(query, Reason.NO_LEADER);
    }
    takeAwaitingIf(query -> query.isOverdue(now))
        .forEach(query -> refuse(query, Reason.STATE_NOT_REACHED));
  }

  public void stop() {
    reads.removeAll().forEach(query -> refuse(query, Reason.STOPPED));
    takeAwaitingIf(_ -> true).forEach(query -> refuse(query, Reason.STOPPED));
  }

  private <A> void refuse(PendingQuery<S, A> query, Reason reason) {
    queue.end(query, new Outcome.Refused<>(reason));
  }

  private List<PendingQuery<S, ?>> takeAwaitingIf(Predicate<PendingQuery<S, ?>> condition) {
    List<PendingQuery<S, ?>> taken = new ArrayList<>();
    awaitingQueries.removeIf(query -> condition.test(query) && taken.add(query));
    return taken;
  }

  private Staleness staleness(long now) {
    return new Staleness(
        engine.announcedCommitIndex() - applyQueue.appliedIndex(),
        leader.heardAgo(now),
        reads.age(now));
  }
}
