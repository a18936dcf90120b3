package io.quorate.server.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import org.junit.jupiter.api.Test;

class OriginsTest {
  private static final Origins LISTED = new Origins(List.of("https://ui.example"));

  private static HttpHeaders from(String origin) {
    return new DefaultHttpHeaders()
        .set(HttpHeaderNames.HOST, "member.example:2379")
        .set(HttpHeaderNames.ORIGIN, origin);
  }

  @Test
  void programs_and_the_servers_own_pages_are_admitted() {
    assertThat(LISTED.admit(new DefaultHttpHeaders())).isTrue();
    assertThat(LISTED.admit(from("http://member.example:2379"))).isTrue();
  }

  @Test
  void other_pages_are_refused_unless_they_are_listed() {
    assertThat(LISTED.admit(from("https://ui.example"))).isTrue();
    for (String foreign :
        List.of("https://evil.example", "http://ui.example", "null", "", "http://member.example")) {
      assertThat(LISTED.admit(from(foreign))).as(foreign).isFalse();
    }
    assertThat(new Origins(List.of("*")).admit(from("https://evil.example"))).isTrue();
  }

  @Test
  void only_listed_pages_may_read_the_answer() {
    HttpHeaders answer = new DefaultHttpHeaders();
    LISTED.addTo(answer, from("http://member.example:2379"));
    assertThat(answer).isEmpty();
    LISTED.addTo(answer, from("https://ui.example"));
    assertThat(answer.get(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN))
        .isEqualTo("https://ui.example");
  }
}
