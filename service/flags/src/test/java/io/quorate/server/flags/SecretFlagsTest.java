package io.quorate.server.flags;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SecretFlagsTest {
  @Test
  void secrets_are_masked_however_they_are_written() {
    assertThat(
            EtcdFlag.masked(
                List.of("-discovery-password=a=b", "--zookeeper-super-digest", "-c", "--name", "d"),
                "*"))
        .containsExactly("-discovery-password=*", "--zookeeper-super-digest", "*", "--name", "d");
  }
}
