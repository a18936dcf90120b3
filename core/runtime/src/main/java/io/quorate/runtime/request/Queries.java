package io.quorate.runtime.request;

import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.Staleness;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.replica.Replica;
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
  private final Replica<?, ?> replica;
  private final Node node;
  private final ReadQueue<S> reads;
  private final S stateMachine;
  private final RequestQueue.GroupPart open;

  /// The state is new enough for these, but is just being changed, or does not satisfy their
  /// condition.
  private final List<PendingQuery<S, ?>> awaiting = new ArrayList<>();

  /// @param open counts the requests of the replica
  Queries(Replica<S, ?> replica, Node node, ReadQueue<S> reads, RequestQueue.GroupPart open) {
    this.replica = replica;
    this.node = node;
    this.reads = reads;
    this.stateMachine = replica.stateMachine;
    this.open = open;
  }

  RequestQueue.GroupPart open() {
    return open;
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
    node.requests.submit(new PendingQuery<>(this, consistency, awaited, question, reply, onError));
  }

  public boolean isEmpty() {
    return reads.isEmpty() && awaiting.isEmpty();
  }

  void enter(PendingQuery<S, ?> query, Consistency consistency, long now) {
    query.endAt(now + node.options.requestTimeout().toNanos());
    boolean isNewEnough =
        switch (consistency) {
          case Consistency.Linearizable _ -> false;
          case Consistency.Serializable _ -> true;
          case Consistency.Bounded(var bound) -> reads.isWithin(bound, now);
        };
    if (isNewEnough) {
      answer(query, replica.staleness(now));
    } else {
      reads.add(query);
      replica.requestStep();
    }
  }

  private void answer(PendingQuery<S, ?> query, Staleness staleness) {
    if (!isStateReadable() || query.waits(stateMachine)) {
      awaiting.add(query);
      node.replicas.activate(replica);
    } else {
      node.requests.left(query);
      try {
        query.answerFrom(stateMachine, replica.state.appliedIndex(), staleness);
      } catch (RuntimeException | Error e) {
        node.requests.callbackFailed(e);
      }
    }
  }

  private boolean isStateReadable() {
    return !replica.state.isBusy() && !replica.state.isReplaying();
  }

  /// Answers the queries that the state can answer by now.
  ///
  /// @param stateIsNew whether the state has changed since the last time
  public void answer(long now, boolean stateIsNew) {
    boolean isIdle = awaiting.isEmpty() && !reads.isReady(replica.state.appliedIndex());
    if (isIdle || !isStateReadable()) {
      return;
    }
    List<PendingQuery<S, ?>> ready = new ArrayList<>();
    if (stateIsNew) {
      ready.addAll(takeAwaitingIf(query -> !query.waits(stateMachine)));
    }
    ready.addAll(reads.ready(replica.state.appliedIndex()));
    if (!ready.isEmpty()) {
      Staleness staleness = replica.staleness(now);
      ready.forEach(query -> answer(query, staleness));
    }
  }

  public void endOverdue(long now) {
    reads.overdue(now).forEach(query -> refuse(query, Reason.NO_LEADER));
    takeAwaitingIf(query -> query.isOverdue(now))
        .forEach(query -> refuse(query, Reason.STATE_NOT_REACHED));
  }

  public void stop() {
    reads.removeAll().forEach(query -> refuse(query, Reason.STOPPED));
    takeAwaitingIf(_ -> true).forEach(query -> refuse(query, Reason.STOPPED));
  }

  private <A> void refuse(PendingQuery<S, A> query, Reason reason) {
    node.requests.end(query, new Outcome.Refused<>(reason));
  }

  private List<PendingQuery<S, ?>> takeAwaitingIf(Predicate<PendingQuery<S, ?>> condition) {
    List<PendingQuery<S, ?>> taken = new ArrayList<>();
    awaiting.removeIf(query -> condition.test(query) && taken.add(query));
    return taken;
  }
}
