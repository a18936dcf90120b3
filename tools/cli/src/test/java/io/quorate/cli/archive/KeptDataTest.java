package io.quorate.cli.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.archive.ArchiveCoverage;
import io.quorate.api.archive.ListArchivesResponse;
import io.quorate.api.keyspace.TenantIdentity;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeptDataTest {
  private final ListArchivesResponse.Builder all =
      ListArchivesResponse.newBuilder().setTimeMillis(60_000);
  private final ArchiveCoverage.Builder coverage =
      all.addArchivesBuilder()
          .setLocation("/ann's files")
          .setAgeMillis(20_000)
          .getCoverageBuilder()
          .addSpans(ArchiveCoverage.Span.newBuilder().setKeyspace("red"));

  private KeptData ofTenantSince(long millis) {
    return KeptData.of(
        all.build(),
        "red",
        TenantIdentity.newBuilder().setId(-1).setSinceMillis(millis).build(),
        List.of());
  }

  @Test
  void the_retention_counts_from_the_last_point_and_the_erasure_from_now() {
    coverage.getTermsBuilder().setRetentionMillis(3_600_000).setErasureMillis(7_200_000);

    assertThat(ofTenantSince(1).archives())
        .containsExactly(
            new KeptData.Kept(
                "/ann's files",
                "1970-01-01T00:00:40Z",
                "1970-01-01T01:00:40Z",
                "1970-01-01T02:01:00Z",
                "quorate keyspace restore red '/ann'\\''s files' --last-of ffffffffffffffff"));
  }

  @Test
  void no_undo_from_an_archiver_of_release_0_6_is_promised_without_a_warning() {
    KeptData kept = ofTenantSince(1);
    assertThat(kept.doubts()).singleElement().asString().contains("may lack keys");
    assertThat(kept.sentences()).containsAll(kept.doubts());

    coverage.getTermsBuilder().setRetentionMillis(3_600_000);
    assertThat(ofTenantSince(1).doubts()).isEmpty();
  }

  @Test
  void what_is_not_known_is_said() {
    coverage.setProblem("the store is full");

    assertThat(String.join("\n", ofTenantSince(50_000).sentences()))
        .contains("a former one", "the store is full", "release 0.6", "--at latest");
  }
}
