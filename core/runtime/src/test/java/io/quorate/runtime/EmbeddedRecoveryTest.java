package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.EngineName;
import io.quorate.runtime.recovery.GroupBackup;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Snapshots, backups, restores and repairs of embedded nodes with real disks and sockets.
@Timeout(90)
class EmbeddedRecoveryTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_restored_cluster_continues_the_state_and_the_index_and_can_grow(EngineName engine)
      throws Exception {
    Path first = folder.resolve("first");
    Path second = folder.resolve("second");
    long index;
    try (EmbeddedNodes old = new EmbeddedNodes(folder, 1, engine);
        OutputStream out = Files.newOutputStream(second)) {
      old.host(1, 1, 2, 3);
      old.host(2, 1, 2, 3);
      old.write(1, "a");
      index = old.node(2).backUp(1, first);
      old.node(1).backUp(2, out);
      old.write(1, "too late");
    }
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 2, engine)) {
      LiveNode.restore(nodes.settings(4, 5), List.of(first, second));
      LiveNode.restore(nodes.settings(5, 4), List.of(second, first));
      nodes.found(4, 5);
      nodes.write(4, "b");
      assertThat(nodes.group(4, 1).status().appliedIndex()).isGreaterThan(index);
      nodes.join(6, 4);
      nodes.add(5, 6);
      nodes.stop(4);
      assertThat(nodes.read(6, 1)).containsExactly("a", "b");
      assertThat(nodes.read(5, 2)).containsExactly("a", "b");
    }
  }

  @Test
  void the_clock_of_a_group_continues_after_a_restore() throws Exception {
    Path file = folder.resolve("backup");
    new GroupBackup(1, 1, 10, 5000).write(new Notes().view(), file);
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 2)) {
      LiveNode.restore(nodes.settings(1), List.of(file));
      nodes.found(1);
      assertThat(
              nodes.group(1, 1).query(Consistency.LINEARIZABLE, Notes::times).join().orElseThrow())
          .startsWith(5000L);
      nodes.node(1).backUp(1, file);
      assertThat(ByteBuffer.wrap(Files.readAllBytes(file)).getLong(33))
          .isGreaterThanOrEqualTo(5000);
    }
  }

  @Test
  void a_group_executes_commands_while_its_backup_is_written() throws Exception {
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 1)) {
      nodes.found(1);
      nodes.write(1, "before");
      ByteArrayOutputStream out =
          new ByteArrayOutputStream() {
            @Override
            public void write(byte[] bytes, int offset, int length) {
              nodes.write(1, "meanwhile");
              super.write(bytes, offset, length);
            }
          };
      nodes.node(1).backUp(1, out);
      assertThat(out.toString(StandardCharsets.ISO_8859_1))
          .contains("before")
          .doesNotContain("meanwhile");
      assertThat(nodes.read(1, 1)).contains("meanwhile");
    }
  }

  @Test
  void a_damaged_or_truncated_backup_is_refused_and_leaves_nothing() throws Exception {
    byte[] intact = Files.readAllBytes(backup("intact"));
    Path file = folder.resolve("damaged");
    LiveNode.Settings settings = new EmbeddedNodes(folder, 2).settings(1);
    for (int i = 0; i < intact.length; i++) {
      byte[] altered = intact.clone();
      altered[i] ^= 1;
      for (byte[] damaged : List.of(altered, Arrays.copyOf(intact, i))) {
        Files.write(file, damaged);
        assertThatThrownBy(() -> LiveNode.restore(settings, List.of(file)))
            .isInstanceOf(IOException.class)
            .hasMessageContaining(file.toString());
        assertThat(settings.directory()).doesNotExist();
      }
    }
  }

  @Test
  void a_backup_that_fails_keeps_the_previous_file() throws Exception {
    Path file = backup("previous");
    byte[] previous = Files.readAllBytes(file);
    StateMachine.View failing =
        _ -> {
          throw new IOException("no room");
        };
    assertThatThrownBy(() -> new GroupBackup(1, 1, 9, 0).write(failing, file))
        .hasMessage("no room");
    assertThat(file).hasBinaryContent(previous);
    assertThat(folder.toFile().list()).containsExactly("previous");
  }

  @Test
  void a_restore_needs_a_new_cluster_number_an_empty_directory_and_one_backup_of_a_group()
      throws Exception {
    Path file = backup("a");
    LiveNode.Settings settings = new EmbeddedNodes(folder, 2).settings(1);
    assertThatThrownBy(() -> LiveNode.restore(settings.withCluster(1), List.of(file)))
        .hasMessageContaining("Settings.withCluster");
    assertThatThrownBy(() -> LiveNode.restore(settings, List.of(file, file)))
        .hasMessageContaining("second backup of group 1");
    assertThatThrownBy(() -> LiveNode.restore(settings, List.of()))
        .hasMessageContaining("no backup");
    LiveNode.restore(settings, List.of(file));
    assertThatThrownBy(() -> LiveNode.restore(settings, List.of(file)))
        .hasMessageContaining("is not empty");
  }

  @Test
  void a_founder_that_was_restored_from_another_backup_is_left_out() throws Exception {
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 2)) {
      for (int founder = 1; founder <= 3; founder++) {
        LiveNode.restore(
            nodes.settings(founder, 1, 2, 3), List.of(backup(founder == 3 ? "other" : "a")));
      }
      nodes.found(3, 2, 1);
      nodes.write(1, "b");
      assertThat(nodes.read(2, 1)).containsExactly("a", "b");
      assertThat(nodes.group(3, 1).status().leadersSeen()).isZero();
    }
  }

  @Test
  void a_founder_that_was_restored_with_other_founders_is_left_out() throws Exception {
    Path second = folder.resolve("second");
    new GroupBackup(1, 2, 5, 0).write(new Notes().view(), second);
    List<Path> files = List.of(backup("a"), second);
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 2)) {
      LiveNode.restore(nodes.settings(1, 2, 3), files);
      LiveNode.restore(nodes.settings(2, 1, 3), files);
      LiveNode.restore(nodes.settings(3, 1, 2, 4, 5), files);
      nodes.host(3, 1, 2, 4, 5);
      nodes.host(1, 2, 3);
      nodes.host(2, 1, 3);
      nodes.write(1, "b");

      assertThat(nodes.read(2, 1)).containsExactly("a", "b");
      assertThat(nodes.group(3, 1).status().leadersSeen()).isZero();
    }
  }

  @Test
  void a_snapshot_on_demand_covers_what_is_applied() throws Exception {
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 1)) {
      nodes.found(1);
      long index =
          nodes.group(1, 1).submit(Bytes.utf8("a")).join() instanceof Outcome.Done<Integer> done
              ? done.index()
              : Long.MAX_VALUE;
      assertThat(nodes.node(1).snapshot(1, EmbeddedNodes.PATIENCE)).isEqualTo(index);
      assertThat(nodes.node(1).snapshot(1, Duration.ZERO)).isEqualTo(index);
      assertThatThrownBy(() -> nodes.node(1).snapshot(9, Duration.ZERO))
          .hasMessage("group 9 is not hosted");
      nodes.stop(1);
      assertThatThrownBy(() -> LiveNode.repair(nodes.directory(1)))
          .hasMessageContaining("only member");
      assertThatThrownBy(() -> LiveNode.repair(nodes.directory(2)))
          .hasMessageContaining("holds no data");
      assertThat(nodes.directory(2)).doesNotExist();
      nodes.found(1);
      assertThat(nodes.group(1, 1).status().snapshotIndex()).isEqualTo(index);
    }
  }

  @Test
  void a_repaired_node_fetches_the_state_from_members_that_are_not_in_its_settings()
      throws Exception {
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 1)) {
      nodes.found(1, 2);
      nodes.write(1, "a");
      for (int added : new int[] {3, 4}) {
        nodes.join(added, 1);
        nodes.add(1, added);
      }
      nodes.remove(1, 2);
      nodes.stop(2);
      // A question that changes the state makes this replica differ.
      nodes
          .group(1, 1)
          .query(Consistency.SERIALIZABLE, notes -> notes.apply(0, Bytes.utf8("wrong")))
          .join()
          .orElseThrow();
      nodes.node(1).snapshot(1, EmbeddedNodes.PATIENCE);
      nodes.stop(1);

      assertThat(LiveNode.repair(nodes.directory(1))).containsExactly(1L, 2L);
      nodes.host(1, 1, 2);
      assertThat(nodes.read(1, 1)).containsExactly("a");
      assertThatThrownBy(() -> nodes.add(1, 2)).hasMessageContaining("node 2 was removed");
    }
  }

  /// A backup of group 1 in cluster 1, whose only note is also the name of the file.
  private Path backup(String note) throws IOException {
    Path file = folder.resolve(note);
    new GroupBackup(1, 1, 5, 0)
        .write(out -> out.write(note.getBytes(StandardCharsets.UTF_8)), file);
    return file;
  }
}
