package io.quorate.archive.read;

import static io.quorate.archive.read.TestArchive.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.archive.format.Extent;
import io.quorate.archive.format.Span;
import io.quorate.backup.EtcdBackup;
import io.quorate.kv.KeyDigest;
import io.quorate.kv.RangeSize;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A keyspace has as many keys as the number of the point that it comes from.
class DamagedArchiveTest {
  @TempDir private Path folder;
  private TestArchive archive;
  private List<String> warnings;

  @BeforeEach
  void create() {
    archive = new TestArchive(folder.resolve("archive"));
  }

  private String restore(Instant time) throws IOException {
    return extract(archive.catalog().clusterAt(time), false);
  }

  private String restorePartly(Instant time) throws IOException {
    return extract(archive.catalog().partialClusterAt(time), true);
  }

  private String extract(Selection selection, boolean allowsPartial) throws IOException {
    Path file = folder.resolve("all.db");
    warnings =
        new ArrayList<>(
            new Extraction(selection, allowsPartial, _ -> {}).writeCluster(file).warnings());
    List<String> counts = new ArrayList<>();
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      warnings.addAll(backup.doubts());
      for (EtcdBackup each : backup.keyspaces()) {
        counts.add(each.origin().orElseThrow().keyspace() + " " + each.keys());
      }
    }
    return String.join(", ", counts);
  }

  private Coverage coverage() throws IOException {
    return archive.catalog().timelines().getFirst();
  }

  private Verification.Result verify() throws IOException {
    return new Verification(coverage(), _ -> {}).run(folder);
  }

  private static List<String> texts(List<Span> spans) {
    return spans.stream()
        .map(span ->
            "%s %d-%d".formatted(span.keyspace(), span.first().point(), span.last().point()))
        .toList();
  }

  @Test
  void a_verification_restores_the_newest_point_of_each_keyspace() throws IOException {
    archive.chain(3).chain(3);
    assertThat(verify().problems()).isEmpty();
    assertThat(verify().restored()).isEqualTo(new Verification.Restored(2, 2, 12));
    assertThat(coverage().lacksObjects()).isFalse();
  }

  @Test
  void an_older_base_stands_in_for_missing_ones() throws IOException {
    archive.chain(3).chain(3).chain(3);
    archive.deleteBase("blue", 4);
    archive.deleteBase("blue", 7);

    assertThat(restore(Catalog.LATEST)).isEqualTo("default 9, blue 9");
    assertThat(warnings).singleElement().asString().contains("blue comes from an older base");
    assertThat(verify().problems()).hasSize(2);
    assertThat(verify().losses()).isEmpty();
    assertThat(coverage().lacksObjects()).isTrue();
  }

  @Test
  void a_damaged_link_costs_one_keyspace_the_times_until_its_next_base() throws IOException {
    archive.chain(5).chain(2);
    archive.damage(archive.entry("blue", 3).chain().orElseThrow().last());

    assertThatThrownBy(() -> restore(at(5)))
        .hasMessageContainingAll("keyspace blue", "--allow-partial", at(2).toString());
    assertThat(restorePartly(at(5))).isEqualTo("default 5, blue 2");
    assertThat(warnings).hasSize(2).contains(Selection.NOT_WHOLE);
    assertThat(restore(at(6))).isEqualTo("default 6, blue 6");
    assertThat(texts(verify().losses())).containsExactly("blue 3-5");
    assertThat(new Verification(coverage().since(at(6)), _ -> {}).run(folder).problems()).isEmpty();

    archive.deleteBase("blue", 6);
    assertThat(restorePartly(at(7))).isEqualTo("default 7, blue 2");
    assertThat(texts(verify().losses())).containsExactly("blue 3-7");
  }

  @ParameterizedTest
  @CsvSource({"blue, 'default 3'", "default, 'default 0, blue 3'"})
  void a_keyspace_without_any_base_does_not_block_the_others(String lost, String rest)
      throws IOException {
    archive.chain(3).deleteBase(lost, 1);

    assertThatThrownBy(() -> restore(at(3))).hasMessageContaining("restores the others");
    assertThat(restorePartly(at(3))).isEqualTo(rest);
    assertThat(warnings.getFirst()).startsWith("keyspace %s is missing".formatted(lost));
    assertThat(texts(verify().losses())).containsExactly(lost + " 1-3");
  }

  @Test
  void a_keyspace_that_was_being_replaced_comes_from_its_last_point() throws IOException {
    archive.chain(3).replaceBlue();

    assertThat(restorePartly(Catalog.LATEST)).isEqualTo("default 4, blue 3");
    assertThat(warnings.getFirst()).contains("before it was replaced");
    assertThat(archive.catalog().partialKeyspaceAt("blue", at(4)).warnings())
        .containsExactly(warnings.getFirst());
  }

  @Test
  void many_missing_points_cost_only_their_own_chains() throws IOException {
    archive.chain(40).chain(3).deletePoints(3, 39);

    assertThat(restore(at(42))).isEqualTo("default 42, blue 42");
    assertThatThrownBy(() -> restore(at(20))).hasMessageContaining("is missing");
    assertThat(restorePartly(at(20))).isEqualTo("default 2, blue 2");
    assertThat(restorePartly(at(40))).isEqualTo("default 2, blue 2");
    assertThat(texts(verify().losses())).containsExactly("** 3-39", "blue 3-40", "default 3-40");
  }

  @Test
  void damaged_settings_are_replaced_by_earlier_ones_only_on_request() throws IOException {
    archive.chain(3).damage(archive.timeline().point(3).settings());

    assertThatThrownBy(() -> restore(at(3))).hasMessageContaining("users and settings");
    assertThat(restorePartly(at(3))).isEqualTo("default 3, blue 3");
    assertThat(warnings).singleElement().asString().contains("settings after " + at(2));
    assertThat(texts(verify().losses())).containsExactly("* 3-3");
  }

  @Test
  void a_damaged_newest_point_is_not_silently_skipped() throws IOException {
    archive.chain(3).damage(new Extent(3, 0, 10));

    assertThatThrownBy(() -> restore(Catalog.LATEST)).hasMessageContaining("--at " + at(2));
    assertThat(restorePartly(Catalog.LATEST)).isEqualTo("default 2, blue 2");
    assertThat(verify().problems()).singleElement().asString().contains("cannot be read");
  }

  @Test
  void each_key_restores_its_own_times() throws IOException {
    for (int key = 1; key <= 3; key++) {
      archive.keys = new TestArchive.Keys(1, key);
      archive.chain(4);
    }
    for (int key = 1; key <= 2; key++) {
      archive.keys = new TestArchive.Keys(key, key);
      int last = 4 * key;
      assertThat(restore(at(last - 1))).endsWith("blue " + (last - 1));
      for (Instant later : List.of(at(last + 1), at(1000), Catalog.LATEST)) {
        assertThatThrownBy(() -> restore(later))
            .hasMessageContainingAll("key 3", "--at " + at(last));
      }
    }
    archive.keys = new TestArchive.Keys(9, 9);
    assertThatThrownBy(archive::catalog).hasMessageEndingWith("key 3, which the key file lacks");
  }

  @Test
  void a_result_with_fewer_keys_than_the_cluster_had_is_refused() throws IOException {
    archive.sizes = count -> Optional.of(new RangeSize(count + 495, 0));
    archive.chain(5);

    assertThatThrownBy(() -> restore(at(5)))
        .hasMessageContaining("500 keys that the cluster had, but to 5");
    assertThat(texts(verify().losses())).containsExactly("blue 1-5", "default 1-5");
  }

  @Test
  void a_verification_also_compares_the_length_of_the_values() throws IOException {
    archive.sizes = count -> Optional.of(new RangeSize(count, 1));
    archive.chain(2);
    assertThat(verify().problems()).hasSize(2).allMatch(each -> each.contains("bytes of values"));
  }

  @Test
  void a_base_that_differs_from_its_digest_is_refused() throws IOException {
    archive.digests = own -> Optional.of(new KeyDigest(own.versions(), own.sum() + 1));
    archive.chain(1);
    assertThatThrownBy(() -> restore(at(1))).hasMessageContaining("but the cluster had");
  }

  @Test
  void the_times_of_bases_without_a_digest_are_doubtful() throws IOException {
    archive.digests = _ -> Optional.empty();
    archive.chain(2).digests = Optional::of;
    archive.chain(2);

    assertThat(texts(coverage().doubtfulSpans())).containsExactly("default 1-2", "blue 1-2");
    restore(at(2));
    assertThat(warnings).hasSize(2).allMatch(each -> each.contains("may lack keys"));
    restore(at(3));
    assertThat(warnings).isEmpty();
    archive.deleteBase("blue", 3);
    assertThatThrownBy(() -> restore(at(3))).hasMessageContaining("--allow-partial");
  }

  @Test
  void an_incomplete_base_of_an_earlier_release_is_blamed_and_not_the_one_before_it()
      throws IOException {
    archive.digests = _ -> Optional.empty();
    archive.sizes = _ -> Optional.empty();
    archive.chain(3).firstKeyOfBase = 3;
    archive.chain(2);
    assertThat(texts(verify().losses())).containsExactly("blue 4-5", "default 4-5");
  }
}
