package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.bench.compare.TenantComparison.Ratios;
import io.quorate.bench.compare.TenantComparison.Side;
import io.quorate.cli.Json;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TenantComparisonTest {
  private static final ComparedServer OURS = new ComparedServer("Quorate", "0.6");
  private static final ComparedServer BASELINE = new ComparedServer("baseline", "0.5");
  private static final ComparedServer ETCD = new ComparedServer("etcd", "3.6");

  @Test
  void a_cluster_is_compared_with_one_tenant_and_with_rivals_of_as_many_tenants() {
    TenantComparison comparison =
        compare(
            null,
            side(OURS, 1, 1000, 0),
            side(OURS, 300, 1500, 0),
            side(BASELINE, 1, 2000, 0),
            side(BASELINE, 300, 6000, 0),
            side(ETCD, 300, 3000, 0));

    assertThat(comparison.toFewest())
        .extracting(Ratios::server, Ratios::tenants, TenantComparisonTest::cpu)
        .containsExactly(tuple(OURS, 300, 1.5), tuple(BASELINE, 300, 3.0));
    assertThat(comparison.toRivals())
        .extracting(Ratios::otherServer, Ratios::tenants, TenantComparisonTest::cpu)
        .containsExactly(
            tuple(BASELINE, 1, 0.5), tuple(BASELINE, 300, 0.25), tuple(ETCD, 300, 0.5));
    assertThat(comparison.passes()).isTrue();
    assertThat(text(comparison))
        .containsPattern("Quorate, 300 to 1 +baseline, 300 to 1")
        .containsPattern("all rounds together: CPU, us/update +0.50 +0.25 +0.50")
        .doesNotContain("Passed", "busy tenant");
    assertThat(Json.read(Json.line(comparison), TenantComparison.class)).isEqualTo(comparison);
  }

  @Test
  void each_number_of_tenants_above_the_limit_fails() {
    TenantComparison comparison =
        compare(1.25, side(OURS, 1, 1000, 0), side(OURS, 300, 1250, 0), side(OURS, 999, 1251, 0));

    assertThat(comparison.passes()).isFalse();
    assertThat(text(comparison))
        .contains(
            "FAILED: 999 tenants take 1.251 times the CPU per update of one; the limit is 1.25.")
        .doesNotContain("300 tenants take", "Passed");
  }

  @Test
  void the_limit_does_not_judge_other_servers() {
    TenantComparison comparison =
        compare(
            1.25,
            side(OURS, 1, 1000, 0),
            side(OURS, 300, 1100, 0),
            side(BASELINE, 1, 1000, 0),
            side(BASELINE, 300, 3000, 7));

    assertThat(comparison.passes()).isTrue();
    assertThat(text(comparison).lines().toList().getLast()).startsWith("Passed");
  }

  @Test
  void failed_requests_and_a_missing_cost_do_not_pass() {
    assertThat(compare(2.0, side(OURS, 1, 1000, 3), side(OURS, 300, 1000, 0)).violations())
        .containsExactly("failed requests with --tenants 1: 3");
    assertThat(compare(2.0, side(OURS, 1, 0, 0), side(OURS, 300, 0, 0)).violations())
        .containsExactly("the CPU of 300 tenants was not measured");
  }

  private static double cpu(Ratios ratios) {
    return ratios.ratios().get(Metric.overallCpuMicros);
  }

  private static Side side(ComparedServer server, int tenants, double cpu, double failed) {
    return new Side(
        server,
        tenants,
        Rounds.spreads(
            List.of(Map.of(Metric.overallCpuMicros, cpu, Metric.failedRequests, failed))));
  }

  private static TenantComparison compare(@Nullable Double limit, Side... sides) {
    var setting =
        new TenantComparison.Setting(TenantWorkload.ACTIVE, 2, 4, 15, 30_000, "1g", limit);
    return TenantComparison.of(setting, List.of(sides));
  }

  private static String text(TenantComparison comparison) {
    StringWriter text = new StringWriter();
    comparison.print(new PrintWriter(text));
    return text.toString();
  }
}
