package io.quorate.runtime.request;

import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Staleness;
import io.quorate.runtime.StateMachine;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A question to the state machine that waits for its answer: first until the state is as new as
/// its consistency demands, and then until the state satisfies its condition.
final class PendingQuery<S extends StateMachine<?>, A> extends PendingRequest<A> {
  private final Queries<S> queries;
  private final Consistency consistency;
  private final Predicate<S> awaited;
  private final BiFunction<S, Staleness, A> question;
  private final Consumer<Outcome<A>> reply;
  private final Consumer<Throwable> onError;
  private @Nullable Throwable failure;

  PendingQuery(
      Queries<S> queries,
      Consistency consistency,
      Predicate<S> awaited,
      BiFunction<S, Staleness, A> question,
      Consumer<Outcome<A>> reply,
      Consumer<Throwable> onError) {
    super(0, queries.groupPart());
    this.queries = queries;
    this.consistency = consistency;
    this.awaited = awaited;
    this.question = question;
    this.reply = reply;
    this.onError = onError;
  }

  @Override
  public void enter(long now) {
    queries.enter(this, consistency, now);
  }

  @Override
  void end(Outcome<A> outcome) {
    reply.accept(outcome);
  }

  /// Whether the query waits for another state than this. If the condition throws, the query does
  /// not wait, and [#answerFrom] reports it.
  boolean waits(S stateMachine) {
    try {
      return !awaited.test(stateMachine);
    } catch (RuntimeException | Error e) {
      failure = e;
      return false;
    }
  }

  void answerFrom(S stateMachine, long appliedIndex, Staleness staleness) {
    if (failure != null) {
      fail(failure);
      return;
    }
    A answer;
    try {
      answer = question.apply(stateMachine, staleness);
    } catch (RuntimeException | Error e) {
      fail(e);
      return;
    }
    reply.accept(new Outcome.Done<>(answer, appliedIndex));
  }

  /// The client's own code has thrown this.
  private void fail(Throwable cause) {
    onError.accept(cause);
    if (cause instanceof Error error) {
      throw error;
    }
  }
}
