package io.quorate.client;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrantResponse;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseKeepAliveRequest;
import io.quorate.api.etcd.LeaseKeepAliveResponse;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.LeaseRevokeResponse;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.TxnResponse;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// A node inside this process that keeps leases. They do not end by themselves.
final class FakeLeaseNode extends LeaseGrpc.LeaseImplBase implements AutoCloseable {
  /// The leases of a cluster, with their time in seconds.
  static final class Cluster {
    final Map<Long, Long> leases = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong(100);

    final AtomicInteger revoked = new AtomicInteger();
  }

  final AtomicInteger renewals = new AtomicInteger();
  final AtomicInteger streams = new AtomicInteger();
  final AtomicInteger openStreams = new AtomicInteger();
  private final AtomicInteger refusals = new AtomicInteger();

  private final Cluster cluster;
  private final String name = InProcessServerBuilder.generateName();
  private final Server server;
  private volatile boolean silent;
  private volatile Runnable beforeGrant = () -> {};
  private volatile Consumer<StreamObserver<TxnResponse>> onTxn = client -> {};

  FakeLeaseNode(Cluster cluster) throws IOException {
    this.cluster = cluster;
    server =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .addService(this)
            .addService(new Keys())
            .build()
            .start();
  }

  ManagedChannel connection(ClientInterceptor... interceptors) {
    return InProcessChannelBuilder.forName(name).directExecutor().intercept(interceptors).build();
  }

  /// Leaves renewals without a response from now on.
  void keepSilent() {
    silent = true;
  }

  /// Refuses this number of requests to grant or to revoke a lease.
  void refuse(int requests) {
    refusals.set(requests);
  }

  private boolean isRefused(StreamObserver<?> client) {
    boolean isRefused = refusals.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
    if (isRefused) {
      client.onError(Status.UNAVAILABLE.asRuntimeException());
    }
    return isRefused;
  }

  void beforeGrant(Runnable action) {
    beforeGrant = action;
  }

  /// Answers clients that want a lock. Without this, they get no answer.
  void onTxn(Consumer<StreamObserver<TxnResponse>> action) {
    onTxn = action;
  }

  private final class Keys extends KVGrpc.KVImplBase {
    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> client) {
      onTxn.accept(client);
    }
  }

  @Override
  public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> client) {
    beforeGrant.run();
    if (isRefused(client)) {
      return;
    }
    long id = cluster.lastId.incrementAndGet();
    cluster.leases.put(id, request.getTTL());
    client.onNext(LeaseGrantResponse.newBuilder().setID(id).setTTL(request.getTTL()).build());
    client.onCompleted();
  }

  @Override
  public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> client) {
    if (isRefused(client)) {
      return;
    }
    if (cluster.leases.remove(request.getID()) == null) {
      client.onError(Status.NOT_FOUND.asRuntimeException());
    } else {
      cluster.revoked.incrementAndGet();
      client.onNext(LeaseRevokeResponse.getDefaultInstance());
      client.onCompleted();
    }
  }

  @Override
  public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
      StreamObserver<LeaseKeepAliveResponse> client) {
    streams.incrementAndGet();
    openStreams.incrementAndGet();
    return new StreamObserver<>() {
      @Override
      public void onNext(LeaseKeepAliveRequest request) {
        renewals.incrementAndGet();
        if (!silent) {
          client.onNext(
              LeaseKeepAliveResponse.newBuilder()
                  .setID(request.getID())
                  .setTTL(cluster.leases.getOrDefault(request.getID(), 0L))
                  .build());
        }
      }

      @Override
      public void onError(Throwable error) {
        openStreams.decrementAndGet();
      }

      @Override
      public void onCompleted() {}
    };
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
