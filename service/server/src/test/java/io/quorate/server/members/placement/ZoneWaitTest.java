package io.quorate.server.members.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.PlacementCommand;
import io.quorate.server.cluster.PlacementSettings;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ZoneWaitTest {
  private final ZoneWait wait = new ZoneWait(Duration.ofNanos(10));
  private final List<Member> started = List.of(member(1, "n1"), member(2, "n2"));
  private final PlacementSettings oneZone = withZone(PlacementSettings.DEFAULT, 1);

  @Test
  void it_lasts_until_the_last_member_has_named_its_zone() {
    assertThat(wait.lasts(oneZone, started, 0)).isTrue();
    assertThat(wait.lasts(withZone(oneZone, 2), started, 1)).isFalse();
  }

  @Test
  void it_runs_out_and_begins_anew_when_a_member_starts() {
    List<Member> oneStarted = List.of(member(1, "n1"), member(2, ""));
    assertThat(wait.lasts(oneZone, oneStarted, 0)).isTrue();
    assertThat(wait.lasts(oneZone, oneStarted, 10)).isFalse();
    assertThat(wait.lasts(oneZone, started, 11)).isTrue();
    assertThat(wait.lasts(oneZone, started, 21)).isFalse();
  }

  private static PlacementSettings withZone(PlacementSettings settings, long member) {
    return settings.after(new PlacementCommand.SetZone(new NodeId(member), "a"));
  }

  private static Member member(long id, String name) {
    return new Member(id, name, List.of(), List.of(), false);
  }
}
