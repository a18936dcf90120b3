package io.quorate.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TimelinesTest {
  private static MemberReport on(String timeline, String endpoint) {
    return new MemberReport(
        endpoint, null, null, "0.6", "0.6", timeline, List.of(), List.of(), null, null, List.of());
  }

  @Test
  void members_are_named_only_if_they_disagree() {
    MemberReport down = MemberReport.unreachable("c:1", "no answer");

    assertThat(Timelines.lines(List.of(down))).isEmpty();
    assertThat(Timelines.lines(List.of(on("7f", "a:1"), on("7f", "b:1"), down)))
        .containsExactly("timeline 7f");
    assertThat(Timelines.lines(List.of(on("7f", "a:1"), on("e3", "b:1"), on("7f", "c:1"))))
        .containsExactly("timeline 7f at a:1, c:1", "timeline e3 at b:1");
  }
}
