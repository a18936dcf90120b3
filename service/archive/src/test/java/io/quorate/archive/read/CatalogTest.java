package io.quorate.archive.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.Base;
import io.quorate.archive.format.Chain;
import io.quorate.archive.format.EndedSpan;
import io.quorate.archive.format.Entry;
import io.quorate.archive.format.Extent;
import io.quorate.archive.format.NewObject;
import io.quorate.archive.format.Point;
import io.quorate.archive.format.Span;
import io.quorate.archive.format.Stamp;
import io.quorate.archive.format.Timeline;
import io.quorate.archive.store.Cipher;
import io.quorate.archive.store.DirectoryStore;
import io.quorate.kv.RangeSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Points have the keyspaces `default` and `blue` unless a test says otherwise. Times are seconds.
class CatalogTest {
  private static final Instant ZERO = Instant.parse("2030-01-01T00:00:00Z");

  @TempDir private Path folder;

  private Archive archive() {
    return new Archive(new DirectoryStore(folder), Cipher.NONE);
  }

  private Catalog catalog() throws IOException {
    return Catalog.of(archive(), OptionalLong.empty());
  }

  private static Instant at(long seconds) {
    return ZERO.plusSeconds(seconds);
  }

  /// Writes the points of a timeline. A negative time is that of a point without `blue`.
  private void write(long id, long... times) throws IOException {
    Timeline timeline = archive().create(id);
    Map<String, Span> latest = new HashMap<>();
    List<EndedSpan> ended = new ArrayList<>();
    for (int i = 0; i < times.length; i++) {
      Stamp now = new Stamp(i + 1, at(Math.abs(times[i])));
      for (String name : times[i] < 0 ? List.of("default") : List.of("default", "blue", Span.ALL)) {
        Span former = latest.get(name);
        boolean goesOn =
            former != null && !now.time().isAfter(former.last().time().plusSeconds(60));
        if (former != null && !goesOn) {
          ended.add(new EndedSpan(former, now.point()));
        }
        latest.put(
            name,
            new Span(name, name.length(), goesOn ? former.first() : now, now, 10 * now.point()));
      }
      try (NewObject object = timeline.newPoint(now.point())) {
        object.store(
            new Point(
                now,
                new Stamp(1, at(times[0])),
                new Point.Source(1, Duration.ofSeconds(10), 1, 1, 0, 0),
                Extent.NONE,
                object.append(EndedSpan.encode(ended)),
                Optional.of(latest.get(Span.ALL)),
                List.of(entry(latest.get("default")), entry(latest.get("blue"))),
                Optional.of(Duration.ofDays(1)),
                Stamp.ZERO));
      }
    }
  }

  private static Entry entry(Span span) {
    Chain chain = Chain.after(5);
    Base base = new Base(new Base.Name(span.group(), 1, 1), 5, 0, 0, 0, Optional.empty());
    return new Entry(
        span.keyspace(),
        span.group(),
        ZERO,
        Optional.of(chain.withBase(base, chain.size()).withRevision(span.revision())),
        Entry.Leases.UNKNOWN,
        1,
        Optional.of(span),
        Optional.of(new RangeSize(span.last().point(), 0)));
  }

  @Test
  void the_last_point_at_or_before_a_time_is_chosen() throws IOException {
    write(1, 0, 10, -20, 30);
    assertThat(catalog().keyspaceAt("blue", at(9)).point().time()).isEqualTo(at(0));
    assertThat(catalog().keyspaceAt("blue", at(10)).point().time()).isEqualTo(at(10));
    assertThat(catalog().keyspaceAt("blue", at(25)).point().time()).isEqualTo(at(10));
    assertThat(catalog().keyspaceAt("default", at(25)).point().time()).isEqualTo(at(20));
    assertThat(catalog().clusterAt(at(25)).point().time()).isEqualTo(at(10));
    assertThat(catalog().clusterAt(at(25)).warnings())
        .singleElement()
        .asString()
        .contains("--allow-partial");
    assertThat(catalog().clusterAt(at(15)).warnings()).isEmpty();
    assertThat(catalog().clusterAt(at(45)).point().time()).isEqualTo(at(30));
    assertThat(catalog().keyspaceAtRevision("blue", 21).point().time()).isEqualTo(at(30));
  }

  @Test
  void a_time_in_a_gap_or_outside_is_refused_with_the_nearest_points() throws IOException {
    write(1, 0, 10, 300, 310);
    Catalog catalog = catalog();
    assertThatThrownBy(() -> catalog.keyspaceAt("blue", at(11)))
        .hasMessageContaining("in a gap, between the points %s and %s", at(10), at(300));
    assertThatThrownBy(() -> catalog.keyspaceAt("blue", at(-1)))
        .hasMessageContaining("first point is " + at(0));
    assertThatThrownBy(() -> catalog.clusterAt(at(400)))
        .hasMessageContaining("last point is " + at(310));
    assertThatThrownBy(() -> catalog.keyspaceAtRevision("blue", 4))
        .hasMessageContaining("first revision is 5");
    assertThat(catalog.keyspaceAtRevision("blue", 25).point().time()).isEqualTo(at(300));
  }

  @Test
  void a_point_that_lacks_a_keyspace_must_be_asked_for() throws IOException {
    write(1, 0, -50, -100);
    Catalog catalog = catalog();
    for (Instant time : List.of(at(100), Catalog.LATEST)) {
      assertThatThrownBy(() -> catalog.clusterAt(time)).hasMessageContaining("--allow-partial");
      Selection partial = catalog.partialClusterAt(time);
      assertThat(partial.keyspaces())
          .extracting(Selection.State::revision)
          .containsExactly(30L, 10L);
      assertThat(partial.warnings()).hasSize(2).contains("keyspace blue is from " + at(0));
    }
  }

  @Test
  void a_timeline_must_be_chosen_unless_the_time_decides() throws IOException {
    write(2, 0, 10);
    write(1, 20, 30, 40);
    assertThat(catalog().clusterAt(at(15)).timeline().id()).isEqualTo(2);
    assertThat(catalog().clusterAt(at(25)).timeline().id()).isEqualTo(1);
    String former = "0002 from %s to %s, keyspaces: 2, keys: 4".formatted(at(0), at(10));
    assertThat(catalog().clusterAt(at(25)).warnings()).singleElement().asString().contains(former);
    assertThatThrownBy(() -> catalog().clusterAt(Catalog.LATEST))
        .hasMessageContainingAll("--timeline", former, "keys: 6");
    assertThatThrownBy(() -> catalog().partialClusterAt(Catalog.LATEST))
        .hasMessageContaining(former);
    assertThat(Catalog.of(archive(), OptionalLong.of(2)).clusterAt(at(0)).reached())
        .as("the revisions of all timelines")
        .containsEntry("blue", 30L);
    write(3, 25, 35);
    for (Instant time : List.of(at(30), Catalog.LATEST)) {
      assertThatThrownBy(() -> catalog().keyspaceAt("blue", time))
          .hasMessageContaining("--timeline");
    }
    assertThat(Catalog.of(archive(), OptionalLong.of(3)).clusterAt(at(30)).point().time())
        .isEqualTo(at(25));
  }

  @Test
  void a_gap_of_one_cluster_is_not_filled_from_another() throws IOException {
    write(1, 0, -50, -100);
    write(2, 90, 110);
    assertThatThrownBy(() -> catalog().keyspaceAt("blue", at(95)))
        .hasMessageContaining("--timeline");
    assertThatThrownBy(() -> catalog().keyspaceAt("*", at(0)))
        .hasMessageContaining("not a keyspace");
  }

  @Test
  void a_later_format_is_refused() throws IOException {
    write(1, 0);
    Files.writeString(
        folder.resolve("timelines/0000000000000001"), "Quorate archive, format 2, other\n");
    assertThatThrownBy(this::catalog).hasMessageContaining("later release");
  }

  @Test
  void a_timeline_is_found_without_its_announcement() throws IOException {
    write(1, 0, 10);
    write(2, 20);
    Files.delete(folder.resolve("timelines/0000000000000001"));
    assertThat(catalog().clusterAt(at(5)).timeline().id()).isOne();
    assertThatThrownBy(() -> catalog().clusterAt(Catalog.LATEST))
        .hasMessageContaining("--timeline");
  }
}
