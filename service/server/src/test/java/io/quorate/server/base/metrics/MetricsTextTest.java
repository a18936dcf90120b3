package io.quorate.server.base.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.base.metrics.MetricsText.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetricsTextTest {
  @Test
  void a_metric_consists_of_help_type_and_samples() {
    MetricsText text =
        new MetricsText()
            .family("a_seconds", Kind.HISTOGRAM, "How long.")
            .part("_bucket", 1, "le", "0.5")
            .part("_sum", 0.25)
            .counter("b_total", 1L << 60, "Many.");
    assertThat(text)
        .hasToString(
            """
            # HELP a_seconds How long.
            # TYPE a_seconds histogram
            a_seconds_bucket{le="0.5"} 1
            a_seconds_sum 0.25
            # HELP b_total Many.
            # TYPE b_total counter
            b_total 1152921504606846976
            """);
  }

  @Test
  void buckets_of_a_histogram_are_cumulative() {
    assertThat(
            new MetricsText()
                .family("a", Kind.HISTOGRAM, "How long.")
                .histogram(
                    List.of(0.5, 1.0, Double.POSITIVE_INFINITY),
                    List.of(1L, 2L, 4L),
                    9.5,
                    "l",
                    "m"))
        .hasToString(
            """
            # HELP a How long.
            # TYPE a histogram
            a_bucket{l="m",le="0.5"} 1
            a_bucket{l="m",le="1"} 3
            a_bucket{l="m",le="+Inf"} 7
            a_sum{l="m"} 9.5
            a_count{l="m"} 7
            """);
  }

  @Test
  void labels_are_escaped() {
    assertThat(new MetricsText().family("a", Kind.GAUGE, "x\\y").sample(0, "l", "\"\\\n", "m", ""))
        .hasToString("# HELP a x\\\\y\n# TYPE a gauge\na{l=\"\\\"\\\\\\n\",m=\"\"} 0\n");
  }

  @Test
  void numbers_have_prometheus_format() {
    assertThat(MetricsText.number(3.0)).isEqualTo("3");
    assertThat(MetricsText.number(-0.5)).isEqualTo("-0.5");
    assertThat(MetricsText.number(Double.POSITIVE_INFINITY)).isEqualTo("+Inf");
    assertThat(MetricsText.number(Double.NEGATIVE_INFINITY)).isEqualTo("-Inf");
    assertThat(MetricsText.number(Double.NaN)).isEqualTo("NaN");
  }
}
