package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.transaction.ListRequest;
import io.quorate.api.transaction.TransactionsGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts servers with data directories of earlier versions.
class EarlierDataTest {
  @TempDir private Path folder;

  private void unpack(String name) throws IOException {
    try (InputStream resource = getClass().getResourceAsStream(name);
        ZipInputStream in = new ZipInputStream(Objects.requireNonNull(resource))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        Path file = folder.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(in, file);
      }
    }
  }

  private static String get(ManagedChannel channel, String keyspace, String key) {
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of("quorate-keyspace", Metadata.ASCII_STRING_MARSHALLER), keyspace);
    return KVGrpc.newBlockingStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata))
        .range(
            RangeRequest.newBuilder().setKey(TestServer.bytes(key)).setSerializable(true).build())
        .getKvsList()
        .stream()
        .map(kv -> kv.getValue().toStringUtf8())
        .findFirst()
        .orElse("");
  }

  /// Version 0.1 stores commits of classic two-phase commit in a separate file. Here, one
  /// transaction is prepared in two keyspaces and committed in this file, and another one is not.
  @Test
  void a_commit_in_the_separate_coordinator_file_is_completed() throws IOException {
    unpack("data-with-coordinator-log.zip");
    try (TestServer server =
        TestServer.alone(folder, TestServer.TIGHT, "--initial-cluster-state=existing")) {
      ManagedChannel channel = server.channel();
      server.await(
          "nothing is unfinished",
          () ->
              TransactionsGrpc.newBlockingStub(channel)
                      .list(ListRequest.getDefaultInstance())
                      .getTransactionsCount()
                  == 0);
      assertThat(get(channel, "default", "a") + get(channel, "orders", "b")).isEqualTo("22");
      assertThat(get(channel, "default", "a-undecided")).isEmpty();
      assertThat(get(channel, "orders", "b-undecided")).isEmpty();
      assertThat(folder.resolve("coordinator.log")).doesNotExist();
    }
  }
}
