package io.quorate.simulator.event;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RandomStreamsTest {
  @Test
  void other_streams_and_their_draws_do_not_change_a_stream() {
    RandomStreams more = new RandomStreams(7);
    var _ = more.next("disk").nextLong();

    assertThat(more.next("network").nextLong())
        .isEqualTo(new RandomStreams(7).next("network").nextLong());
  }

  @Test
  void streams_differ_by_seed_name_and_number() {
    Set<Long> firstDraws = new HashSet<>();
    for (long seed = 0; seed < 100; seed++) {
      RandomStreams streams = new RandomStreams(seed);
      for (String name : List.of("machine 1", "machine 2", "machine 1", "machine 11")) {
        firstDraws.add(streams.next(name).nextLong());
      }
    }

    assertThat(firstDraws).hasSize(400);
  }
}
