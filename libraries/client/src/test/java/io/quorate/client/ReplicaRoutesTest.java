package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.archive.ArchivesGrpc;
import io.quorate.api.archive.KeyspacePosition;
import io.quorate.api.archive.ReadPositionRequest;
import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrantResponse;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseKeepAliveRequest;
import io.quorate.api.etcd.LeaseKeepAliveResponse;
import io.quorate.api.etcd.MemberListRequest;
import io.quorate.api.etcd.MemberListResponse;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.ResponseHeader;
import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The given node names a replica in each response. A fake node answers a read with its number.
@Timeout(60)
class ReplicaRoutesTest {
  private static final long CLUSTER = 0xc1;
  private static final long GIVEN = 1;
  private static final long REPLICA = 2;

  private final List<Server> servers = new ArrayList<>();
  private final CountDownLatch checked = new CountDownLatch(1);
  private final CompletableFuture<Long> renewingNode = new CompletableFuture<>();

  private Server start(long number, long cluster, String hint) throws IOException {
    ResponseHeader header =
        ResponseHeader.newBuilder().setClusterId(cluster).setRevision(number).build();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(
                new KVGrpc.KVImplBase() {
                  @Override
                  public void range(RangeRequest request, StreamObserver<RangeResponse> client) {
                    client.onNext(RangeResponse.newBuilder().setHeader(header).build());
                    client.onCompleted();
                  }
                })
            .addService(
                new ClusterGrpc.ClusterImplBase() {
                  @Override
                  public void memberList(
                      MemberListRequest request, StreamObserver<MemberListResponse> client) {
                    client.onNext(MemberListResponse.newBuilder().setHeader(header).build());
                    client.onCompleted();
                    checked.countDown();
                  }
                })
            .addService(
                new ArchivesGrpc.ArchivesImplBase() {
                  @Override
                  public void readPosition(
                      ReadPositionRequest request, StreamObserver<KeyspacePosition> client) {
                    client.onNext(KeyspacePosition.newBuilder().setRevision(number).build());
                    client.onCompleted();
                  }
                })
            .addService(new Leases(number))
            .intercept(new Hint(hint))
            .build()
            .start();
    servers.add(server);
    return server;
  }

  /// Gives a lease the number of the node as its id, and refuses renewals.
  private final class Leases extends LeaseGrpc.LeaseImplBase {
    private final long number;

    Leases(long number) {
      this.number = number;
    }

    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> client) {
      client.onNext(LeaseGrantResponse.newBuilder().setID(number).setTTL(request.getTTL()).build());
      client.onCompleted();
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> client) {
      renewingNode.complete(number);
      return super.leaseKeepAlive(client);
    }
  }

  private record Hint(String text) implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      return next.startCall(
          new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendHeaders(Metadata first) {
              first.put(Metadata.Key.of("quorate-replica", Metadata.ASCII_STRING_MARSHALLER), text);
              super.sendHeaders(first);
            }
          },
          headers);
    }
  }

  private EtcdClient clientWithHintTo(Server replica) throws IOException {
    Server given = start(GIVEN, CLUSTER, "c1 unix://socket http://127.0.0.1:" + replica.getPort());
    return EtcdClient.of(new Endpoint("127.0.0.1", given.getPort()), Duration.ofSeconds(30));
  }

  private static long answeringNode(EtcdClient client) {
    return client.inKeyspace("orders").get(Bytes.utf8("k"), ReadLevel.LINEARIZABLE).revision();
  }

  /// The client checks the replica in the background, and only its responses show the result.
  private static void awaitRoute(EtcdClient client) throws InterruptedException {
    while (answeringNode(client) != REPLICA) {
      Thread.sleep(5);
    }
  }

  @AfterEach
  void stop() {
    servers.forEach(Server::shutdownNow);
  }

  @Test
  void the_client_returns_to_its_given_node_when_the_replica_is_unreachable() throws Exception {
    Server replica = start(REPLICA, CLUSTER, "");
    try (EtcdClient client = clientWithHintTo(replica)) {
      awaitRoute(client);
      replica.shutdownNow().awaitTermination();
      for (int i = 0; i < 20; i++) {
        assertThat(answeringNode(client)).isEqualTo(GIVEN);
      }
    }
  }

  /// Otherwise a lease could stay alive while the client can make no other call.
  @Test
  void a_lease_is_renewed_through_the_given_node() throws Exception {
    try (EtcdClient client = clientWithHintTo(start(REPLICA, CLUSTER, ""))) {
      awaitRoute(client);
      assertThat(client.inKeyspace("orders").lease(Duration.ofSeconds(4)).id()).isEqualTo(REPLICA);
      assertThat(renewingNode.get()).isEqualTo(GIVEN);
    }
  }

  /// Only the replica that was read keeps changes across compactions.
  @Test
  void an_archiver_reads_at_the_replica() throws Exception {
    try (EtcdClient client = clientWithHintTo(start(REPLICA, CLUSTER, ""))) {
      awaitRoute(client);

      KeyspacePosition position =
          client
              .inKeyspace("orders")
              .call(ArchivesGrpc.getReadPositionMethod(), ReadPositionRequest.getDefaultInstance());

      assertThat(position.getRevision()).isEqualTo(REPLICA);
    }
  }

  @Test
  void a_server_of_another_cluster_gets_no_request() throws Exception {
    try (EtcdClient client = clientWithHintTo(start(REPLICA, CLUSTER + 1, ""))) {
      for (int i = 0; i < 20; i++) {
        assertThat(answeringNode(client)).isEqualTo(GIVEN);
        checked.await();
      }
    }
  }
}
