package io.quorate.server.call;

import io.grpc.Status;
import io.quorate.server.base.rpc.Errors;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// The open streams that this member executes. Their clients stay connected for a long time, so
/// these calls have to end when the server stops or has lost its leader.
public final class OpenStreams {
  private final Set<StreamCall<?, ?>> calls = Collections.synchronizedSet(new LinkedHashSet<>());
  private volatile boolean isStopped;

  /// A [Step].
  public void add(Call<?, ?> call) {
    if (call instanceof StreamCall<?, ?> stream) {
      stream.listen(
          new CallListener() {
            @Override
            public void onEnd(Status status) {
              calls.remove(stream);
            }
          });
      calls.add(stream);
      if (stream.hasEnded()) {
        calls.remove(stream);
      } else if (isStopped) {
        stream.requests().fail(Errors.STOPPED);
      }
    }
    call.proceed();
  }

  /// Ends the calls of clients that require a leader, if their keyspace has had none for a while.
  /// They connect to another member.
  ///
  /// @param isWithoutLeader gets the name of a keyspace
  public void loseLeader(Predicate<String> isWithoutLeader) {
    end(
        call -> call.head().requiresLeader() && isWithoutLeader.test(call.keyspace()),
        Errors.NO_LEADER);
  }

  /// Ends the calls that need further changes of a keyspace whose replica gets none any more.
  ///
  /// @param isRemoved gets the name of a keyspace
  public void loseReplica(Predicate<String> isRemoved) {
    end(
        call ->
            call.method().has(Handler.Trait.AT_REPLICA)
                && !call.method().has(Handler.Trait.FIXED_STATE)
                && isRemoved.test(call.keyspace()),
        Errors.NOT_SERVED_HERE);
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
