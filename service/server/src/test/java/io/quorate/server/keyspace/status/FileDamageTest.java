package io.quorate.server.keyspace.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.store.FileHealth;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FileDamageTest {
  /// The keys of a damaged page are known only when all keys have been searched.
  @Test
  void only_a_server_with_other_members_says_that_it_fetches_values() {
    assertThat(describe(1, false, false).orElseThrow()).contains("being fetched");
    assertThat(describe(1, false, true).orElseThrow())
        .contains("no other member has a copy")
        .doesNotContain("fetched");
  }

  @Test
  void a_damaged_copy_of_the_keys_is_reported() {
    assertThat(describe(0, true, false).orElseThrow()).contains("keys of keyspace orders");
    assertThat(describe(0, false, false)).isEmpty();
  }

  private static Optional<String> describe(int pages, boolean keys, boolean isOnlyCopy) {
    FileHealth health =
        new FileHealth(
            0,
            0,
            Optional.empty(),
            pages,
            0,
            List.of(),
            List.of(),
            Set.of(),
            Set.of(),
            keys,
            isOnlyCopy);
    return FileDamage.describe("orders", health, NodeId::toString);
  }
}
