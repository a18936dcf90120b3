package io.quorate.server.call;

import io.grpc.Status;
import io.quorate.server.base.rpc.Attachment;
import io.quorate.server.base.rpc.Errors;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The open streams that this member executes. Their clients stay connected for a long time, so
/// these calls have to end when the server stops or has lost its leader. Calls that wait for a lock
/// stay as long, and are kept for [#abort(Predicate)].
public final class OpenStreams {
  private final Set<StreamCall<?, ?>> calls = Collections.synchronizedSet(new LinkedHashSet<>());
  private final Set<Call<?, ?>> waiters = Collections.synchronizedSet(new LinkedHashSet<>());
  private volatile boolean isStopped;

  /// A [Step].
  public void add(Call<?, ?> call) {
    switch (call) {
      case StreamCall<?, ?> stream -> {
        keepUntilEnd(stream, calls);
        if (isStopped && !stream.hasEnded()) {
          stream.requests().fail(Errors.STOPPED);
        }
      }
      case UnaryCall<?, ?> unary -> {
        if (unary.work().effect() == Effect.WAIT) {
          keepUntilEnd(unary, waiters);
        }
      }
    }
    call.proceed();
  }

  private static <C extends Call<?, ?>> void keepUntilEnd(C call, Set<C> open) {
    call.listen(
        new CallListener() {
          @Override
          public void onResult(Status status, @Nullable Object response) {
            open.remove(call); // it may continue at another replica
          }

          @Override
          public void onEnd(Status status) {
            open.remove(call);
          }
        });
    open.add(call);
    if (call.hasEnded()) {
      open.remove(call);
    }
  }

  /// Ends the calls of clients that require a leader, if their keyspace has had none for a while.
  /// They connect to another member. Other members get their lasting calls back, since this replica
  /// may be cut off.
  ///
  /// @param isWithoutLeader gets the name of a keyspace
  public void loseLeader(Predicate<String> isWithoutLeader) {
    end(
        call -> call.head().requiresLeader() && isWithoutLeader.test(call.keyspace()),
        Errors.NO_LEADER);
    abort(
        call ->
            call.attachment().origin() == Attachment.Origin.OTHER_MEMBER
                && isWithoutLeader.test(call.keyspace()),
        Errors.REPLICA_STUCK);
  }

  /// Ends the calls that need further changes of a keyspace whose replica gets none any more. A
  /// waiter that is not lasting is left to its handler, whose failure lets it be forwarded.
  ///
  /// @param isRemoved gets the name of a keyspace
  public void loseReplica(Predicate<String> isRemoved) {
    end(call -> needsChanges(call) && isRemoved.test(call.keyspace()), Errors.NOT_SERVED_HERE);
    abort(
        call ->
            call instanceof UnaryCall<?, ?>
                && call.attachment().isLasting()
                && isRemoved.test(call.keyspace()),
        Errors.NOT_SERVED_HERE);
  }

  /// As [#loseReplica], but without the help of their handlers, which may hang in a read.
  public void abort(Predicate<String> isStuck) {
    abort(call -> isStuck.test(call.keyspace()), Errors.REPLICA_STUCK);
  }

  private void abort(Predicate<Call<?, ?>> isConcerned, Status error) {
    List<Call<?, ?>> all = new ArrayList<>(calls);
    all.addAll(waiters);
    all.stream()
        .filter(call -> needsChanges(call) && isConcerned.test(call))
        .forEach(call -> call.abort(error));
  }

  private static boolean needsChanges(Call<?, ?> call) {
    return call.method().has(Handler.Trait.AT_REPLICA)
        && !call.method().has(Handler.Trait.FIXED_STATE);
  }

  /// Ends all calls, and later ones at once.
  public void stop() {
    isStopped = true;
    end(_ -> true, Errors.STOPPED);
  }

  private void end(Predicate<StreamCall<?, ?>> isConcerned, Status error) {
    List.copyOf(calls).stream().filter(isConcerned).forEach(call -> call.requests().fail(error));
  }
}
