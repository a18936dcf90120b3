package io.quorate.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.workloads.Judgement;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReportPageTest {
  @Test
  void text_of_a_system_stays_text() {
    Report report =
        new Report(
            "<script>alert(1)</script>",
            60,
            7,
            List.of(new Report.PastFault("kill", "node1 & \"node2\"", 1000, 2500)),
            List.of("slow"),
            List.of(
                new Judgement(
                    "registers", "linearizable:kv", Judgement.Verdict.BROKEN, 10, 1, "a < b")));

    String page = ReportPage.of(report);

    assertThat(page)
        .doesNotContain("<script")
        .contains(
            "&lt;script>", "node1 &amp; &quot;node2&quot;, 1.0 to 2.5 s", "a &lt; b", "broken");
    assertThat(report.exitCode()).isOne();
  }
}
