package io.quorate.archive.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.archive.ArchiveCoverage;
import io.quorate.archive.format.EndedSpan;
import io.quorate.archive.format.Entry;
import io.quorate.archive.format.Extent;
import io.quorate.archive.format.Point;
import io.quorate.archive.format.Span;
import io.quorate.archive.format.Stamp;
import io.quorate.client.Environment;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReporterTest {
  private static final Stamp NOW = new Stamp(9, Instant.parse("2030-01-31T00:00:00Z"));

  private final List<String> log = new ArrayList<>();
  private final Environment unused =
      (Environment)
          Proxy.newProxyInstance(
              getClass().getClassLoader(), new Class<?>[] {Environment.class}, (_, _, _) -> 0L);
  private final Reporter reporter =
      new Reporter(
          new Host(unused, NOW::time, Runnable::run, log::add), new Members(List.of()), "archive");

  @Test
  void the_coverage_has_all_keyspaces_of_a_full_cluster() {
    assertThat(coverageWithNamesOf(23).getSpansCount()).isEqualTo(11_001);
    assertThat(log).isEmpty();
  }

  @Test
  void a_coverage_that_is_too_long_keeps_the_whole_cluster_and_is_logged_once() {
    for (int i = 0; i < 2; i++) {
      ArchiveCoverage coverage = coverageWithNamesOf(64);
      assertThat(coverage.getSerializedSize()).isLessThanOrEqualTo(360 << 10);
      assertThat(coverage.getSpansList())
          .filteredOn(span -> span.getKeyspace().equals(Span.ALL))
          .hasSize(1001);
    }
    assertThat(log).singleElement().asString().contains("of 11001 restorable periods");
  }

  /// Of 10,000 keyspaces, after 1,000 gaps of the whole cluster.
  private ArchiveCoverage coverageWithNamesOf(int length) {
    Span whole = new Span(Span.ALL, 0, NOW, NOW, 0);
    Span span = new Span("k".repeat(length), 1, NOW, NOW, 1);
    Entry entry =
        new Entry(
            span.keyspace(),
            1,
            NOW.time(),
            Optional.empty(),
            Entry.Leases.UNKNOWN,
            0,
            Optional.of(span),
            Optional.empty());
    Point point =
        new Point(
            NOW,
            NOW,
            new Point.Source(1, Duration.ofSeconds(1), 1, 1, 0, 0),
            Extent.NONE,
            Extent.NONE,
            Optional.of(whole),
            Collections.nCopies(10_000, entry),
            Optional.empty(),
            Stamp.ZERO);
    return reporter.coverage(point, Collections.nCopies(1000, new EndedSpan(whole, 9)), NOW.time());
  }
}
