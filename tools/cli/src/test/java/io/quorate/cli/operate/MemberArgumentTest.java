package io.quorate.cli.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ClusterMember;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberArgumentTest {
  private static long idOf(String text) {
    return new MemberArgument(text)
        .idAmong(
            List.of(
                member(1, "db1"),
                member(2, "1"),
                member(3, "twin"),
                member(4, "twin"),
                member(5, "")));
  }

  private static ClusterMember member(long id, String name) {
    return new ClusterMember(id, name, List.of(), List.of("http://" + name), false);
  }

  @Test
  void the_id_of_a_member_precedes_a_name_and_a_name_precedes_an_unknown_id() {
    assertThat(idOf("1")).isOne();
    assertThat(idOf("db1")).isOne();
    assertThat(idOf("db2")).isEqualTo(0xdb2);
  }

  @Test
  void a_shared_or_empty_name_selects_no_member() {
    assertThatThrownBy(() -> idOf("twin")).hasMessageContaining("twin (3), twin (4): use the ID");
    assertThatThrownBy(() -> idOf("")).hasMessageContaining("no member ''");
  }
}
