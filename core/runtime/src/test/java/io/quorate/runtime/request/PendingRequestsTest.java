package io.quorate.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.memory.Account;
import io.quorate.runtime.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PendingRequestsTest {
  private static class Named extends PendingRequest<Integer> {
    final String name;

    Named(String name) {
      super(0, new RequestQueue.GroupPart(new Account(0), new AtomicInteger()));
      this.name = name;
    }

    @Override
    public void enter(long now) {}

    @Override
    void end(Outcome<Integer> outcome) {}

    @Override
    public String toString() {
      return name;
    }
  }

  private static final class Other extends Named {
    Other(String name) {
      super(name);
    }
  }

  private final PendingRequests pending = new PendingRequests();

  @Test
  void numbers_begin_at_one_and_are_dense() {
    assertThat(pending.add(new Named("a"))).isEqualTo(1);
    assertThat(pending.add(new Named("b"))).isEqualTo(2);
    assertThat(pending.remove(1, Named.class)).isPresent();
    assertThat(pending.add(new Named("c"))).as("never used again").isEqualTo(3);
  }

  @Test
  void a_request_is_removed_once() {
    Named a = new Named("a");
    long number = pending.add(a);
    assertThat(pending.remove(number, Named.class)).containsSame(a);
    assertThat(pending.remove(number, Named.class)).isEmpty();
    assertThat(pending.isEmpty()).isTrue();
  }

  @Test
  void a_request_of_another_kind_is_not_removed() {
    long number = pending.add(new Named("a"));
    assertThat(pending.remove(number, Other.class)).isEmpty();
    pending.add(new Other("b"));
    assertThat(pending.removeIf(Other.class, _ -> true)).hasToString("[b]");
    assertThat(pending.remove(number, Named.class)).isPresent();
  }

  @Test
  void unused_numbers_have_no_request() {
    pending.add(new Named("a"));
    for (long number :
        new long[] {Long.MIN_VALUE, -1, PendingRequests.NONE, 2, 65, Long.MAX_VALUE}) {
      assertThat(pending.remove(number, Named.class)).isEmpty();
    }
    assertThat(pending.isEmpty()).isFalse();
  }

  @Test
  void requests_that_satisfy_a_condition_are_removed_in_order() {
    for (String name : List.of("a1", "b1", "a2", "b2", "a3")) {
      pending.add(new Named(name));
    }
    assertThat(pending.removeIf(Named.class, request -> request.name.startsWith("a")))
        .hasToString("[a1, a2, a3]");
    assertThat(pending.removeIf(Named.class, _ -> true)).hasToString("[b1, b2]");
    assertThat(pending.isEmpty()).isTrue();
  }

  /// Against a map, through many sizes; one request stays for long while others come and go.
  @Test
  void it_behaves_like_a_sorted_map() {
    SplittableRandom random = new SplittableRandom(1);
    Map<Long, Named> map = new LinkedHashMap<>();
    for (int step = 0; step < 100_000; step++) {
      int wanted = step % 20_000 < 10_000 ? 500 : 3;
      if (map.size() < random.nextInt(wanted)) {
        Named added = new Named("r" + step);
        map.put(pending.add(added), added);
      } else if (!map.isEmpty()) {
        List<Long> numbers = List.copyOf(map.keySet());
        long number = numbers.get(random.nextInt(numbers.size()));
        assertThat(pending.remove(number, Named.class)).containsSame(map.remove(number));
      }
      assertThat(pending.isEmpty()).isEqualTo(map.isEmpty());
    }
    assertThat(pending.removeIf(Named.class, _ -> true)).containsExactlyElementsOf(map.values());
  }
}
