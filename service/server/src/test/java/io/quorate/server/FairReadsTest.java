package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.ManagedChannel;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each connection is a client with turns of its own.
class FairReadsTest {
  private static final int READS_WAITING_MAX = 1000;
  private static final RangeRequest ALL =
      RangeRequest.newBuilder()
          .setKey(TestServer.bytes("a"))
          .setRangeEnd(TestServer.bytes("z"))
          .build();

  @TempDir private Path folder;

  @Test
  void a_client_with_many_reads_leaves_room_for_others() throws Exception {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT)) {
      CompletableFuture<Void> released = new CompletableFuture<>();
      server.occupyReaders(released);
      List<ListenableFuture<RangeResponse>> many = new ArrayList<>();
      for (int i = 0; i < READS_WAITING_MAX + 1; i++) {
        many.add(range(server.channel()));
      }
      server.await("a refusal", () -> count(many) == 1);

      ManagedChannel channel = server.newChannel();
      ListenableFuture<RangeResponse> other = range(channel);
      server.await("another refusal", () -> count(many) == 2);
      assertThat(other).isNotDone();
      released.complete(null);
      assertThat(other.get(20, TimeUnit.SECONDS).getHeader().getRevision()).isPositive();
      var _ = channel.shutdownNow();
    }
  }

  private static ListenableFuture<RangeResponse> range(ManagedChannel channel) {
    return KVGrpc.newFutureStub(channel).range(ALL);
  }

  private static long count(List<ListenableFuture<RangeResponse>> reads) {
    return reads.stream().filter(ListenableFuture::isDone).count();
  }
}
