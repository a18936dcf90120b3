package io.quorate.server.base.rpc;

import io.grpc.Status;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Reason;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client's call that has not been answered. What helps to answer it can make it fail.
@FunctionalInterface
public interface OpenCall {
  /// Ends the call. May be called once, from any thread.
  void fail(Status status);

  /// Ends the call while another thread is stuck with it, and may still answer. Calls that cannot
  /// ignore such an answer stay open.
  default void abort(Status status) {}

  /// Passes the result of a read to `done`, or fails such that clients repeat it at another member.
  default <A> void continueRead(Outcome<A> outcome, Consumer<A> done) {
    switch (outcome) {
      case Outcome.Done(var result, _) -> done.accept(result);
      case Outcome.Refused(var reason) -> fail(Errors.ofRepeatable(reason));
      case Outcome.Unknown(var doubt) -> fail(Errors.of(doubt));
    }
  }

  /// Passes the result of a change to `done`, or fails.
  default <A> void continueChange(Outcome<A> outcome, Consumer<A> done) {
    switch (outcome) {
      case Outcome.Done(var result, _) -> done.accept(result);
      case Outcome.Refused(var reason) -> fail(Errors.of(reason));
      case Outcome.Unknown(var doubt) -> fail(Errors.of(doubt));
    }
  }

  /// Identifies the client among those that take turns: the same object for all calls of a
  /// connection.
  default Object client() {
    return this;
  }

  /// Charges the client's connection to a [tenant][MemoryHolder#tenant].
  default void assignTo(String keyspace) {}

  /// Lets the call continue at another replica, if it is a lasting one.
  default Attachment attachment() {
    return Attachment.NONE;
  }

  /// Measures the stages of the call; null if this member does not have the client's connection.
  default @Nullable RequestTimer timer() {
    return null;
  }

  /// Tells the call's [#timer] that a stage begins.
  ///
  /// @param now in the node's nanoseconds
  default void enter(RequestTimer.Stage stage, long now) {
    RequestTimer timer = timer();
    if (timer != null) {
      timer.enter(stage, now);
    }
  }

  /// Whether the client has cancelled the call, as far as known, so that no answer is needed.
  default boolean isAbandoned() {
    return false;
  }

  /// Reports that an abandoned call gets no answer, and that nothing holds its request any more.
  default void drop() {}

  /// Sets what happens if the client cancels the call before it is answered. It may already have
  /// happened. Some transports do not notice that. The action has to let go of the request.
  default void onAbandon(Runnable action) {}

  /// Runs a task that sends the answer on another thread; see [ReplyTask].
  default void answerBy(Executor threads, Runnable task) {
    ReplyTask answering = new ReplyTask(this, task);
    try {
      threads.execute(answering);
    } catch (RejectedExecutionException _) {
      answering.refuse(Reason.STOPPED);
    }
  }
}
