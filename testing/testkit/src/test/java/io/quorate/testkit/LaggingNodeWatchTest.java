package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Clients of etcd, which name no group of a keyspace, watch it at a node that is disconnected from
/// the others.
@Timeout(60)
class LaggingNodeWatchTest {
  private static final String NAME = "orders";
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @RegisterExtension static final QuorateServer SERVER = QuorateServer.start(3);

  private final List<ManagedChannel> channels = new ArrayList<>();
  private QuorateNode node;
  private KVGrpc.KVBlockingStub others;

  @BeforeEach
  void isolate() {
    SERVER.client().createKeyspace(NAME);
    QuorateNode leader = SERVER.leader();
    node = SERVER.nodes().stream().filter(each -> !each.equals(leader)).findFirst().orElseThrow();
    others = KVGrpc.newBlockingStub(channel(leader)).withInterceptors(inKeyspace());
    long _ = put(KVGrpc.newBlockingStub(channel(node)).withInterceptors(inKeyspace()));
    node.isolate();
  }

  @AfterEach
  void reset() {
    channels.forEach(ManagedChannel::shutdownNow);
    SERVER.reset();
    SERVER.client().dropKeyspace(NAME);
  }

  private ManagedChannel channel(QuorateNode at) {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", at.uri().getPort()).usePlaintext().build();
    channels.add(channel);
    return channel;
  }

  private static ClientInterceptor inKeyspace() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("quorate-keyspace", Metadata.ASCII_STRING_MARSHALLER), NAME);
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /// The keyspace may need a new leader first.
  private static long put(KVGrpc.KVBlockingStub kv) {
    while (true) {
      try {
        return kv.put(PutRequest.newBuilder().setKey(KEY).build()).getHeader().getRevision();
      } catch (StatusRuntimeException e) {
        assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
      }
    }
  }

  /// The responses to a watch at the disconnected node.
  private BlockingQueue<WatchResponse> watch(long from) {
    BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    WatchGrpc.newStub(channel(node))
        .withInterceptors(inKeyspace())
        .watch(
            new StreamObserver<>() {
              @Override
              public void onNext(WatchResponse response) {
                responses.add(response);
              }

              @Override
              public void onError(Throwable cause) {}

              @Override
              public void onCompleted() {}
            })
        .onNext(
            WatchRequest.newBuilder()
                .setCreateRequest(
                    WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(from))
                .build());
    return responses;
  }

  /// The usual way to follow what was read.
  @Test
  void a_watch_after_an_answer_of_another_node_misses_nothing() throws InterruptedException {
    long _ = put(others);
    long known = put(others);
    BlockingQueue<WatchResponse> responses = watch(known + 1);
    assertThat(responses.poll(300, TimeUnit.MILLISECONDS)).as("before the node knows it").isNull();
    SERVER.heal();
    assertThat(responses.poll(20, TimeUnit.SECONDS)).matches(WatchResponse::getCreated);
    long _ = put(others);
    WatchResponse next = responses.poll(20, TimeUnit.SECONDS);
    assertThat(next).isNotNull();
    assertThat(next.getCanceled()).isFalse();
    assertThat(next.getEvents(0).getKv().getModRevision()).isEqualTo(known + 1);
  }
}
