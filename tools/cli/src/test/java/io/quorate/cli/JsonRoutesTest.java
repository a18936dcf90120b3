package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.cli.route.Request;
import io.quorate.cli.route.Route;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonRoutesTest {
  record Revisions(long plain, Long boxed) {}

  @ParameterizedTest
  @ValueSource(
      strings = {"-1", "9007199254740991", "\"9007199254740993\"", "\"-9007199254740993\""})
  void numbers_that_a_browser_would_round_travel_as_strings(String number) throws Exception {
    String json = "{\"plain\":%s,\"boxed\":%s}".formatted(number, number);
    Route echo = JsonRoutes.post("/api/echo", Revisions.class, revisions -> revisions);

    assertThat(echo.handler().answer(new Request(Map.of(), Bytes.utf8(json))).body().toUtf8())
        .isEqualTo(json);
  }
}
