package io.quorate.client;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.PutResponse;
import io.quorate.api.etcd.ResponseHeader;
import io.quorate.api.etcd.ResponseOp;
import io.quorate.api.session.CloseRequest;
import io.quorate.api.session.CloseResponse;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.session.ExecuteResponse;
import io.quorate.api.session.OpenRequest;
import io.quorate.api.session.OpenResponse;
import io.quorate.api.session.SessionGrpc;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A node inside this process. All of them share one cluster, which executes each number once.
final class FakeSessionNode extends SessionGrpc.SessionImplBase implements AutoCloseable {
  /// The state of the cluster.
  static final class Cluster {
    final Map<Long, Long> executed = new TreeMap<>();
    final List<CloseRequest> closed = new ArrayList<>();
    long revision = 1;
  }

  /// How a node treats the next attempt.
  enum Mood {
    /// Executes the command and answers. This is the rule.
    ANSWERS,
    /// Refuses, without executing anything.
    REFUSES,
    /// Executes the command and loses the response.
    LOSES_THE_ANSWER,
    /// Never answers.
    SILENT,
    /// Does not know the session.
    FORGOT,
    /// Is a learner.
    LEARNER,
    /// Accepts only smaller requests than the others.
    LOW_LIMITS,
    /// Has no room for the write.
    FULL,
    /// As [#FULL], but can end a write.
    FULL_AND_ENDS,
    /// Answers that the command was executed and resulted in an error.
    RESULT_IS_AN_ERROR
  }

  private static final Status NOT_BY_LEARNER =
      Status.FAILED_PRECONDITION.withDescription("etcdserver: rpc not supported for learner");

  final List<ExecuteRequest> requests = new ArrayList<>();

  private final ArrayDeque<Mood> moods = new ArrayDeque<>();
  private final Cluster cluster;
  private final String name = InProcessServerBuilder.generateName();
  private final Server server;

  FakeSessionNode(Cluster cluster) throws IOException {
    this.cluster = cluster;
    server = InProcessServerBuilder.forName(name).directExecutor().addService(this).build().start();
  }

  ManagedChannel connection() {
    return InProcessChannelBuilder.forName(name).directExecutor().build();
  }

  FakeSessionNode next(Mood... next) {
    return next(List.of(next));
  }

  synchronized FakeSessionNode next(List<Mood> next) {
    moods.addAll(next);
    return this;
  }

  @Override
  public synchronized void open(OpenRequest request, StreamObserver<OpenResponse> answer) {
    switch (mood()) {
      case REFUSES -> answer.onError(Status.UNAVAILABLE.asRuntimeException());
      case LEARNER -> answer.onError(NOT_BY_LEARNER.asRuntimeException());
      default -> {
        answer.onNext(OpenResponse.newBuilder().setSession(7).setGroup(1000).build());
        answer.onCompleted();
      }
    }
  }

  @Override
  public synchronized void execute(ExecuteRequest request, StreamObserver<ExecuteResponse> answer) {
    requests.add(request);
    Mood mood = mood();
    if (mood == Mood.FULL_AND_ENDS) {
      mood = request.getEnd() ? Mood.ANSWERS : Mood.FULL;
      if (request.getEnd() && !cluster.executed.containsKey(request.getNumber())) {
        answer.onError(
            Status.OUT_OF_RANGE
                .withDescription("etcdserver: mvcc: required revision has been compacted")
                .asRuntimeException());
        return;
      }
    }
    switch (mood) {
      case REFUSES -> answer.onError(Status.UNAVAILABLE.asRuntimeException());
      case LOSES_THE_ANSWER -> {
        carryOut(request);
        answer.onError(Status.UNAVAILABLE.asRuntimeException());
      }
      case SILENT -> {}
      case FORGOT -> answer.onError(Status.NOT_FOUND.asRuntimeException());
      case LEARNER -> answer.onError(NOT_BY_LEARNER.asRuntimeException());
      case LOW_LIMITS ->
          answer.onError(
              Status.INVALID_ARGUMENT
                  .withDescription("etcdserver: request is too large")
                  .asRuntimeException());
      case FULL, FULL_AND_ENDS ->
          answer.onError(
              Status.RESOURCE_EXHAUSTED
                  .withDescription("etcdserver: mvcc: database space exceeded")
                  .asRuntimeException());
      case RESULT_IS_AN_ERROR ->
          answer.onError(
              Status.INVALID_ARGUMENT
                  .withDescription("etcdserver: key not found")
                  .asRuntimeException());
      case ANSWERS -> {
        answer.onNext(
            ExecuteResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(carryOut(request)))
                .setResult(ResponseOp.newBuilder().setResponsePut(PutResponse.getDefaultInstance()))
                .build());
        answer.onCompleted();
      }
    }
  }

  private Mood mood() {
    return moods.isEmpty() ? Mood.ANSWERS : moods.remove();
  }

  private long carryOut(ExecuteRequest request) {
    synchronized (cluster) {
      return cluster.executed.computeIfAbsent(request.getNumber(), number -> ++cluster.revision);
    }
  }

  /// Waits until so many requests have come.
  void awaitRequests(int count) {
    while (received() < count) {
      Thread.onSpinWait();
    }
  }

  private synchronized int received() {
    return requests.size();
  }

  @Override
  public void close(CloseRequest request, StreamObserver<CloseResponse> answer) {
    cluster.closed.add(request);
    answer.onNext(CloseResponse.getDefaultInstance());
    answer.onCompleted();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
