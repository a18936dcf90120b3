package io.quorate.client;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.HashKVRequest;
import io.quorate.api.etcd.HashKVResponse;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.Member;
import io.quorate.api.etcd.MemberAddRequest;
import io.quorate.api.etcd.MemberAddResponse;
import io.quorate.api.etcd.MemberRemoveRequest;
import io.quorate.api.etcd.MemberRemoveResponse;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.PutResponse;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.ResponseHeader;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.api.mvcc.KeyValue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A node inside this process that keeps keys in a map. It can be told to refuse writes, or to
/// leave them without an answer.
final class FakeNode extends KVGrpc.KVImplBase implements AutoCloseable {
  final List<PutRequest> puts = new ArrayList<>();
  final List<RangeRequest> ranges = new ArrayList<>();
  final List<TxnRequest> txns = new ArrayList<>();
  final List<MemberAddRequest> added = new ArrayList<>();

  private final AtomicReference<@Nullable Status> refusal = new AtomicReference<>();
  private final TreeMap<String, KeyValue> store = new TreeMap<>();
  private final String name = InProcessServerBuilder.generateName();
  private final Server server;
  private boolean silent;
  private boolean losesAnswers;
  private Duration readDelay = Duration.ZERO;
  private boolean learner;
  private long revision = 1;

  FakeNode() throws IOException {
    server =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .addService(this)
            .addService(new Cluster())
            .addService(new Maintenance())
            .build()
            .start();
  }

  ManagedChannel connection(ClientInterceptor... interceptors) {
    return InProcessChannelBuilder.forName(name).directExecutor().intercept(interceptors).build();
  }

  synchronized int sent() {
    return puts.size();
  }

  void refuseWritesWith(@Nullable Status status) {
    refusal.set(status);
  }

  synchronized void keepSilent() {
    silent = true;
  }

  /// Adds members from now on without an answer that arrives.
  void loseAnswers() {
    losesAnswers = true;
  }

  synchronized void delayReads(Duration delay) {
    readDelay = delay;
  }

  /// Refuses linearizable reads from now on.
  synchronized void becomeLearner() {
    learner = true;
  }

  @Override
  public synchronized void put(PutRequest request, StreamObserver<PutResponse> answer) {
    puts.add(request);
    var status = refusal.get();
    if (status != null) {
      answer.onError(status.asRuntimeException());
    } else if (!silent) {
      revision++;
      store.put(
          request.getKey().toStringUtf8(),
          KeyValue.newBuilder()
              .setKey(request.getKey())
              .setValue(request.getValue())
              .setModRevision(revision)
              .build());
      answer.onNext(PutResponse.newBuilder().setHeader(header()).build());
      answer.onCompleted();
    }
  }

  @Override
  public synchronized void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
    ranges.add(request);
    if (learner && !request.getSerializable()) {
      answer.onError(
          Status.FAILED_PRECONDITION
              .withDescription("etcdserver: rpc not supported for learner")
              .asRuntimeException());
      return;
    }
    if (silent) {
      return;
    } else if (!readDelay.isZero()) {
      CompletableFuture.delayedExecutor(readDelay.toNanos(), TimeUnit.NANOSECONDS)
          .execute(() -> find(request, answer));
    } else {
      find(request, answer);
    }
  }

  private synchronized void find(RangeRequest request, StreamObserver<RangeResponse> answer) {
    var first = request.getKey().toStringUtf8();
    var found =
        request.getRangeEnd().isEmpty()
            ? store.subMap(first, true, first, true).values()
            : store.subMap(first, request.getRangeEnd().toStringUtf8()).values();
    answer.onNext(
        RangeResponse.newBuilder()
            .setHeader(header())
            .addAllKvs(found)
            .setCount(found.size())
            .build());
    answer.onCompleted();
  }

  @Override
  public synchronized void txn(TxnRequest request, StreamObserver<TxnResponse> answer) {
    txns.add(request);
    answer.onNext(TxnResponse.newBuilder().setHeader(header()).setSucceeded(true).build());
    answer.onCompleted();
  }

  /// Of three members; each that is added is the fourth.
  private final class Cluster extends ClusterGrpc.ClusterImplBase {
    private static final long NEW_MEMBER = 4;

    @Override
    public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> answer) {
      added.add(request);
      if (losesAnswers) {
        answer.onError(Status.UNAVAILABLE.asRuntimeException());
        return;
      }
      answer.onNext(
          MemberAddResponse.newBuilder()
              .setMember(
                  Member.newBuilder()
                      .setID(NEW_MEMBER)
                      .addAllPeerURLs(request.getPeerURLsList())
                      .setIsLearner(request.getIsLearner()))
              .build());
      answer.onCompleted();
    }

    @Override
    public void memberRemove(
        MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> answer) {
      if (request.getID() < NEW_MEMBER) {
        answer.onNext(MemberRemoveResponse.getDefaultInstance());
        answer.onCompleted();
      } else {
        answer.onError(
            Status.NOT_FOUND.withDescription("etcdserver: member not found").asRuntimeException());
      }
    }
  }

  /// Returns no status; its hash of a revision is a hundred times the revision.
  private static final class Maintenance extends MaintenanceGrpc.MaintenanceImplBase {
    @Override
    public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> answer) {
      answer.onNext(
          HashKVResponse.newBuilder().setHash((int) (100 * request.getRevision())).build());
      answer.onCompleted();
    }
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
