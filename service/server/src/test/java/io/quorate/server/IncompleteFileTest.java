package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.StatusRequest;
import io.quorate.api.replica.DescribeRequest;
import io.quorate.api.replica.DescribeResponse;
import io.quorate.api.replica.ReplicaGrpc;
import io.quorate.server.base.process.ServerLimits;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A server starts without a file of values, or with half of it. No client reads a value.
@Timeout(60)
class IncompleteFileTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_status_names_the_keys_before_the_daily_check(boolean isMissing, @TempDir Path folder)
      throws IOException {
    ServerLimits limits = ServerLimits.ofProcess();
    try (TestServer first = TestServer.alone(folder, limits, "--snapshot-count=100")) {

      IntStream.range(0, 8).forEach(i -> first.put("large" + i, 1 << 20));
      first.await(
          "a snapshot with the file",
          () -> {
            IntStream.range(0, 50).forEach(i -> first.put("small", i));
            return describe(first).getSnapshotIndex() > first.age().index() + 200;
          });
    }
    Path values = largestStateFile(folder.resolve("wal"));
    if (isMissing) {
      Files.delete(values);
    } else {
      try (FileChannel file = FileChannel.open(values, StandardOpenOption.WRITE)) {
        file.truncate(file.size() / 2);
      }
    }

    try (TestServer server = TestServer.alone(folder, limits)) {
      server.await(
          "the lost keys",
          () -> errors(server).stream().anyMatch(text -> text.contains("has lost values")));
      assertThat(describe(server).getFileCheck().getBytes()).as("the daily check").isZero();
    }
  }

  private static Path largestStateFile(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.toString().endsWith(".state"))
          .max(Comparator.comparingLong(file -> file.toFile().length()))
          .orElseThrow();
    }
  }

  private static List<String> errors(TestServer server) {
    return MaintenanceGrpc.newBlockingStub(server.channel())
        .status(StatusRequest.getDefaultInstance())
        .getErrorsList();
  }

  private static DescribeResponse describe(TestServer server) {
    return ReplicaGrpc.newBlockingStub(server.channel())
        .describe(DescribeRequest.getDefaultInstance());
  }
}
