package io.quorate.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.HostPort;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.runtime.CoordinatorLog;
import io.quorate.runtime.LiveNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The file was written by version 0.1: commits 48 and 50, and the end of 48.
class LegacyCoordinatorLogTest {
  private static final NodeId SELF = new NodeId(0xbb2084b555608bcdL);
  private static final TransactionId ENDED = new TransactionId(SELF, 1, 48);
  private static final TransactionId COMMITTED = new TransactionId(SELF, 1, 50);
  private static final List<NodeId> PARTICIPANTS = List.of(new NodeId(2), new NodeId(1000));

  /// Both commits have this length, and follow each other.
  private static final int COMMIT_BYTES = 51;

  @TempDir private Path folder;
  private byte[] written = {};

  @BeforeEach
  void readWritten() throws IOException {
    try (InputStream in = getClass().getResourceAsStream("coordinator.log")) {
      written = Objects.requireNonNull(in).readAllBytes();
    }
  }

  private Path file() {
    return folder.resolve("coordinator.log");
  }

  private LegacyCoordinatorLog read(byte[]... parts) throws IOException {
    Files.write(file(), join(parts));
    return LegacyCoordinatorLog.read(file());
  }

  private static byte[] join(byte[]... parts) {
    byte[] all = new byte[Arrays.stream(parts).mapToInt(part -> part.length).sum()];
    int at = 0;
    for (byte[] part : parts) {
      System.arraycopy(part, 0, all, at, part.length);
      at += part.length;
    }
    return all;
  }

  @Test
  void the_commits_that_have_not_ended_are_read() throws IOException {
    LegacyCoordinatorLog log = read(written);
    assertThat(log.commits()).isEqualTo(Map.of(COMMITTED, PARTICIPANTS));
    assertThat(log.isComplete()).isTrue();
  }

  @Test
  void a_long_file_is_read_to_its_end() throws IOException {
    byte[] ended = join(Arrays.copyOf(written, COMMIT_BYTES), end());
    byte[][] many = new byte[200_000][];
    Arrays.fill(many, ended);
    LegacyCoordinatorLog log = read(join(many), written);
    assertThat(log.commits()).containsOnlyKeys(COMMITTED);
    assertThat(log.isComplete()).isTrue();
  }

  private byte[] end() {
    return Arrays.copyOfRange(written, 2 * COMMIT_BYTES, written.length);
  }

  /// A client may have received the commit, so the file must not count as complete without it.
  @Test
  void a_flipped_bit_never_loses_a_commit_silently() throws IOException {
    int incomplete = 0;
    for (int bit = 0; bit < 8 * written.length; bit++) {
      byte[] altered = written.clone();
      altered[bit / 8] ^= (byte) (1 << (bit % 8));
      LegacyCoordinatorLog log = read(altered);
      if (log.isComplete()) {
        assertThat(log.commits()).as("bit %d", bit).containsKey(COMMITTED);
      } else {
        incomplete++;
      }
      if (bit < 8 * COMMIT_BYTES) {
        assertThat(log.commits()).as("behind bit %d", bit).containsKey(COMMITTED);
      }
    }
    assertThat(incomplete).as("but for the lengths").isEqualTo(8 * (written.length - 3 * 4));
  }

  @Test
  void a_write_cut_off_by_a_crash_is_not_damage() throws IOException {
    byte[] next = Arrays.copyOf(written, COMMIT_BYTES);
    for (int length = 1; length < next.length; length++) {
      LegacyCoordinatorLog log = read(written, Arrays.copyOf(next, length));
      assertThat(log.commits()).containsOnlyKeys(COMMITTED);
      assertThat(log.isComplete()).as("with %d bytes more", length).isTrue();
    }
    LegacyCoordinatorLog log = read(written, Arrays.copyOf(next, 20), new byte[512]);
    assertThat(log.isComplete()).as("with a sector that was not written").isTrue();
  }

  // ---- migration

  private LiveNode start() {
    LiveNode node =
        LiveNode.open(
            LiveNode.Settings.of(
                folder.resolve("wal"), 7, SELF, Map.of(SELF, new HostPort("127.0.0.1", port()))));
    node.start();
    return node;
  }

  private static int port() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void assertHolds(LiveNode node, boolean complete, TransactionId... ids) {
    assertThat(
            node.handle()
                .loop()
                .call(() -> node.handle().groups().coordinatorLog().commits().keySet()))
        .containsExactly(ids);
    assertThat(
            node.handle().loop().call(() -> node.handle().groups().coordinatorLog().isComplete(1)))
        .isEqualTo(complete);
  }

  @Test
  void the_file_is_removed_when_the_nodes_log_has_its_contents() throws IOException {
    Files.write(file(), written);
    Files.write(folder.resolve("coordinator.log.new"), new byte[3]);
    try (LiveNode node = start()) {
      LegacyCoordinatorLog.migrate(folder, node);
    }
    assertThat(folder).isDirectoryNotContaining("glob:**coordinator*");
    try (LiveNode node = start()) {
      LegacyCoordinatorLog.migrate(folder, node);
      assertHolds(node, true, COMMITTED);
    }
  }

  @Test
  void after_a_crash_the_migration_is_repeated() throws IOException {
    for (int crash = 0; crash < 2; crash++) {
      Files.write(file(), written);
      try (LiveNode node = start()) {
        LegacyCoordinatorLog.migrate(folder, node);
        assertHolds(node, true, COMMITTED);
      }
    }
  }

  @Test
  void a_damaged_file_is_kept_and_the_nodes_log_is_marked_incomplete() throws IOException {
    written[20] ^= 1;
    Files.write(file(), written);
    try (LiveNode node = start()) {
      LegacyCoordinatorLog.migrate(folder, node);
    }
    assertThat(folder.resolve("coordinator.log.damaged")).hasBinaryContent(written);
    try (LiveNode node = start()) {
      LegacyCoordinatorLog.migrate(folder, node);
      assertHolds(node, false, COMMITTED);
    }
  }

  @Test
  void without_a_file_earlier_epochs_are_unknown() {
    try (LiveNode node = start()) {
      LegacyCoordinatorLog.migrate(folder, node);
      assertHolds(node, false);
      assertThat(new TreeMap<>(node.handle().groups().coordinatorLog().commits()))
          .doesNotContainKey(ENDED);
    }
  }

  @Test
  @SuppressWarnings("deprecation") // programs of earlier releases call these methods
  void a_commit_of_a_program_is_durable_until_it_has_ended() {
    try (LiveNode node = start()) {
      CoordinatorLog log = node.coordinatorLog();
      CompletableFuture<Void> durable = new CompletableFuture<>();
      Runnable commit =
          () -> log.commit(COMMITTED, List.of(new NodeId(7)), () -> durable.complete(null));
      node.loop().execute(() -> log.begin(1, commit));
      durable.join();
      assertThat(node.loop().call(log::hasRoom)).isTrue();
      assertThat(node.loop().call(log::size)).isEqualTo(1);
    }
    try (LiveNode node = start()) {
      assertHolds(node, true, COMMITTED);
    }
  }
}
