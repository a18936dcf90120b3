package io.quorate.server.metadata;

import io.grpc.Status;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.server.rpc.Errors;
import io.quorate.server.rpc.StreamMethod;
import io.quorate.server.rpc.StreamMethod.Answers;
import io.quorate.server.rpc.StreamMethod.Requests;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// The open calls of streaming methods. Their clients stay connected for a long time, so these
/// calls have to end when the server stops or has lost its leader.
public final class OpenStreams {
  /// @param requests ends the call
  /// @param keyspace its name
  /// @param requiresLeader whether the client wants to be told that there is no leader
  /// @param followsChanges false for a backup, which has a fixed state
  private record Call(
      Requests<?> requests, String keyspace, boolean requiresLeader, boolean followsChanges) {}

  private final Set<Call> calls = Collections.synchronizedSet(new LinkedHashSet<>());
  private volatile boolean isStopped;

  /// Returns the same method, whose calls can be ended.
  public <Q, A> StreamMethod<Q, A> of(StreamMethod<Q, A> method) {
    return new StreamMethod<>(method.method(), client -> begin(method, client), method.message());
  }

  private <Q, A> Requests<Q> begin(StreamMethod<Q, A> method, Answers<A> client) {
    Requests<Q> requests = method.call().apply(client);
    Call call =
        new Call(
            requests,
            KeyspaceSelector.selected(),
            RequireLeader.isRequired(),
            !method.method().equals(MaintenanceGrpc.getSnapshotMethod()));
    calls.add(call);
    if (isStopped) {
      requests.fail(Errors.STOPPED);
    }
    return new Requests<>() {
      @Override
      public void request(Q request, Runnable next) {
        requests.request(request, next);
      }

      @Override
      public void ready() {
        requests.ready();
      }

      @Override
      public void end() {
        requests.end();
      }

      @Override
      public void cancel() {
        calls.remove(call);
        requests.cancel();
      }

      @Override
      public void fail(Status status) {
        requests.fail(status);
      }

      @Override
      public void refuse(Q request, Status reason, Runnable next) {
        requests.refuse(request, reason, next);
      }
    };
  }

  /// Ends the calls of clients that require a leader, if their keyspace has had none for a while.
  /// They connect to another member.
  ///
  /// @param isWithoutLeader gets the name of a keyspace
  public void loseLeader(Predicate<String> isWithoutLeader) {
    for (Call call : List.copyOf(calls)) {
      if (call.requiresLeader && isWithoutLeader.test(call.keyspace)) {
        call.requests.fail(Errors.NO_LEADER);
      }
    }
  }

  /// Ends the calls that need further changes of a keyspace whose replica gets none any more.
  ///
  /// @param isRemoved gets the name of a keyspace
  public void loseReplica(Predicate<String> isRemoved) {
    for (Call call : List.copyOf(calls)) {
      if (call.followsChanges && isRemoved.test(call.keyspace)) {
        call.requests.fail(Errors.NOT_SERVED_HERE);
      }
    }
  }

  /// Ends all calls, and later ones at once.
  public void stop() {
    isStopped = true;
    List.copyOf(calls).forEach(call -> call.requests.fail(Errors.STOPPED));
  }
}
