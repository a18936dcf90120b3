package io.quorate.runtime;

import static io.quorate.runtime.EmbeddedNodes.PATIENCE;
import static io.quorate.runtime.version.ClusterVersion.INITIAL;
import static io.quorate.runtime.version.ClusterVersion.LATEST;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.quorate.runtime.peer.MemberVersion;
import io.quorate.runtime.recovery.StoppedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The cluster version of embedded nodes, with real connections and disks.
@Timeout(60)
class LiveClusterVersionTest {
  @TempDir private Path folder;
  private EmbeddedNodes nodes;

  @BeforeEach
  void create() {
    nodes = new EmbeddedNodes(folder, 1);
  }

  @AfterEach
  void close() {
    nodes.close();
  }

  @Test
  void one_pinned_member_holds_the_version_also_while_it_is_down() {
    nodes.pin(3, INITIAL);
    nodes.found(1, 2, 3);
    LiveMembersTest.await(() ->
        nodes.node(1).memberVersions().stream().filter(MemberVersion::takesPart).count() == 3);
    assertThat(nodes.node(1).memberVersions().getLast().pin()).contains(INITIAL);
    nodes.stop(3);
    nodes.write(1, "a");
    assertThat(nodes.node(1).clusterVersion()).isEqualTo(INITIAL);
    assertThatIllegalStateException().isThrownBy(() -> nodes.node(1).pinClusterVersion(INITIAL));

    nodes.host(3, 1, 2, 3);
    awaitLatest(1, 2, 3);
    nodes.close();
    try (LiveNode alone = LiveNode.openWithoutSyncs(nodes.settings(3, 1, 2))) {
      assertThat(alone.clusterVersion()).isEqualTo(LATEST);
      assertThatIllegalStateException()
          .isThrownBy(() -> alone.pinClusterVersion(INITIAL))
          .withMessageContaining("never goes down");
    }
  }

  @Test
  void a_new_member_takes_the_version_unless_it_is_pinned_below() {
    nodes.found(1);
    awaitLatest(1);
    nodes.pin(2, INITIAL);
    nodes.join(2, 1);
    FutureTask<Boolean> added =
        new FutureTask<>(() -> {
          nodes.add(1, 2);
          return true;
        });
    Thread.startVirtualThread(added);
    assertThat(nodes.node(2).failure())
        .succeedsWithin(PATIENCE)
        .asString()
        .contains("cannot be pinned to 0.4");
    nodes.stop(2);

    nodes.join(2, 1);
    assertThat(added).succeedsWithin(PATIENCE);
    awaitLatest(2);
  }

  @Test
  void a_pinned_member_that_is_removed_stops_without_a_failure() throws Exception {
    nodes.pin(3, INITIAL);
    nodes.found(1, 2, 3);
    nodes.write(1, "a");
    LiveMembersTest.await(() ->
        Stream.of(1, 2, 3)
            .flatMap(each -> nodes.node(each).memberVersions().stream())
            .allMatch(MemberVersion::takesPart));
    nodes.remove(1, 3);
    awaitLatest(1, 2);
    assertThat(nodes.node(3).removal()).succeedsWithin(PATIENCE);
    assertThat(nodes.node(3).failure()).isNotDone();
  }

  @Test
  void a_refused_node_does_not_raise_the_version() {
    nodes.pin(1, INITIAL);
    nodes.found(1, 2, 3);
    nodes.write(1, "a");
    nodes.stop(3);
    try (EmbeddedNodes others = new EmbeddedNodes(folder.resolve("other"), 1)) {
      others.found(3);
      LiveMembersTest.await(() -> others.node(3).clusterVersion().equals(LATEST));
      others.node(3).handle().suggest(nodes.settings(1, 2).members());
      assertThat(nodes.node(1).failure()).failsWithin(PATIENCE.dividedBy(40));
      assertThat(nodes.node(2).clusterVersion()).isEqualTo(INITIAL);
    }
  }

  @Test
  void a_rebuilt_disk_has_the_version() throws IOException {
    nodes.found(1, 2, 3);
    awaitLatest(1, 2, 3);
    nodes.write(1, "a");
    nodes.stop(3);
    try (Stream<Path> files = Files.list(nodes.directory(3))) {
      for (Path segment : files.filter(file -> file.toString().endsWith(".wal")).toList()) {
        Files.delete(segment);
      }
    }
    try (LiveNode rebuilt = LiveNode.openWithoutSyncs(nodes.settings(3, 1, 2))) {
      assertThat(rebuilt.clusterVersion()).isEqualTo(LATEST);
    }
  }

  @Test
  void a_survivor_with_a_damaged_log_keeps_the_version() throws IOException {
    nodes.found(1);
    awaitLatest(1);
    List.of("first", "to be damaged", "last").forEach(text -> nodes.write(1, text));
    nodes.stop(1);
    Path segment = nodes.directory(1).resolve("0000000000000001.wal");
    String content = Files.readString(segment, ISO_8859_1);
    Files.writeString(segment, content.replace("to be damaged", "it is damaged"), ISO_8859_1);
    try (StoppedNode stopped = StoppedNode.open(nodes.directory(1))) {
      assertThat(stopped.damage()).isPresent();
      stopped.makeOnlyMember(Map.of(), new TreeMap<>());
    }
    try (LiveNode survivor = LiveNode.openWithoutSyncs(nodes.settings(1))) {
      assertThat(survivor.clusterVersion()).isEqualTo(LATEST);
    }
  }

  private void awaitLatest(int... numbers) {
    LiveMembersTest.await(() ->
        Arrays.stream(numbers).allMatch(each -> nodes.node(each).clusterVersion().equals(LATEST)));
  }
}
