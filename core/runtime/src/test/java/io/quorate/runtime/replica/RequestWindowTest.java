package io.quorate.runtime.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestWindowTest {
  private static final long TIMEOUT = 1000;

  private final RequestWindow<Integer> window = new RequestWindow<>(TIMEOUT);
  private long now;

  @Test
  void the_limit_rises_with_prompt_answers_and_falls_with_slow_ones() {
    assertThat(limitAfterRoundTripsOf(TIMEOUT / 100)).isEqualTo(RequestWindow.LIMIT_MAX);
    assertThat(limitAfterRoundTripsOf(TIMEOUT / 2)).isEqualTo(RequestWindow.LIMIT_MIN);
    assertThat(limitAfterRoundTripsOf(TIMEOUT / 10)).isEqualTo(RequestWindow.LIMIT_MAX);
  }

  @Test
  void a_request_without_an_answer_gives_up_its_room_after_the_timeout() {
    int limit = fill();
    assertThat(window.nextLoss()).isEqualTo(TIMEOUT);
    assertThat(window.forgetLost(TIMEOUT - 1)).isFalse();
    assertThat(window.hasRoom()).isFalse();
    assertThat(window.forgetLost(TIMEOUT)).isTrue();
    assertThat(fill()).isEqualTo(limit);
  }

  private int limitAfterRoundTripsOf(long roundTrip) {
    int sent = 0;
    for (int round = 0; round < 30; round++) {
      sent = fill();
      now += roundTrip;
      for (int group = 0; group < sent; group++) {
        assertThat(window.answered(group, now)).isTrue();
      }
    }
    return sent;
  }

  private int fill() {
    int sent = 0;
    while (window.hasRoom()) {
      window.sent(sent++, now);
    }
    return sent;
  }
}
