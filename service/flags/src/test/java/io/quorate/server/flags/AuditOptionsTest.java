package io.quorate.server.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.flags.AuditOptions.Topic;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AuditOptionsTest {
  private static Set<Topic> topics(String... flags) {
    return CommandLine.of(flags).options().log().audit().map(AuditOptions::topics).orElse(Set.of());
  }

  @Test
  void each_flag_adds_its_topics() {
    assertThat(topics()).isEmpty();
    assertThat(topics("--audit-log=a")).containsOnly(Topic.ADMINISTRATION);
    assertThat(topics("--zookeeper-audit-log=a")).containsOnly(Topic.ZNODES);
    assertThat(topics("--audit-log=a", "--zookeeper-audit-log=a"))
        .containsOnly(Topic.ADMINISTRATION, Topic.ZNODES);
    assertThat(topics("--audit-log=a", "--audit-writes")).containsOnly(Topic.values());
  }

  @Test
  void there_must_be_exactly_one_output() {
    assertThatThrownBy(() -> topics("--audit-writes")).hasMessageContaining("needs --audit-log");
    assertThatThrownBy(() -> topics("--audit-log=a", "--zookeeper-audit-log=b"))
        .hasMessageContaining("give both the same value");
  }
}
