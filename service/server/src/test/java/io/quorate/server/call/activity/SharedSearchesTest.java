package io.quorate.server.call.activity;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SharedSearchesTest {
  @Test
  void only_a_running_search_of_the_same_keyspace_is_shared() {
    SharedSearches<String> searches = new SharedSearches<>();
    CompletableFuture<String> first = new CompletableFuture<>();
    var _ = searches.joinOrBegin(2, () -> first);

    var concurrent = searches.joinOrBegin(2, () -> completedFuture("concurrent"));
    var other = searches.joinOrBegin(1000, () -> completedFuture("other"));
    first.complete("first");

    assertThat(concurrent).isCompletedWithValue("first");
    assertThat(other).isCompletedWithValue("other");
    assertThat(searches.joinOrBegin(2, () -> completedFuture("later")))
        .isCompletedWithValue("later");
  }
}
