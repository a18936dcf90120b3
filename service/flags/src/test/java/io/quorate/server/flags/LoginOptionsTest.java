package io.quorate.server.flags;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LoginOptionsTest {
  private static LoginOptions options(String... flags) {
    return CommandLine.of(flags).options().logins();
  }

  @Test
  void the_defaults_are_those_of_etcd() {
    assertThat(options())
        .isEqualTo(
            new LoginOptions(new LoginOptions.Simple(Duration.ofMinutes(5)), 10, false, List.of()));
  }

  @Test
  void simple_tokens_have_a_lifetime_in_seconds() {
    assertThat(options("--auth-token-ttl=3").tokens())
        .isEqualTo(new LoginOptions.Simple(Duration.ofSeconds(3)));
    assertThat(options("--auth-token-ttl=0").tokens())
        .isEqualTo(new LoginOptions.Simple(Duration.ofMinutes(5)));
    assertThat(options("--auth-token-ttl=18446744073709551615").tokens())
        .isEqualTo(new LoginOptions.Simple(Duration.ofSeconds(Long.MAX_VALUE / 1_000_000_000)));
  }

  @Test
  void json_web_tokens_have_options() {
    assertThat(
            options("--auth-token=jwt,pub-key=a.pub,priv-key=a.key,sign-method=RS256,ttl=10m")
                .tokens())
        .isEqualTo(
            new LoginOptions.JsonWeb(
                "RS256",
                Optional.of(Path.of("a.pub")),
                Optional.of(Path.of("a.key")),
                Duration.ofMinutes(10)));
    LoginOptions more = options("--auth-token=jwt,sign-method=HS256,priv-key=a,color=red");
    assertThat(more.tokens())
        .isEqualTo(
            new LoginOptions.JsonWeb(
                "HS256", Optional.empty(), Optional.of(Path.of("a")), Duration.ofMinutes(5)));
    assertThat(more.warnings())
        .containsExactly("ignored unknown JWT option \"color\" in --auth-token");
  }

  @Test
  void an_empty_type_means_that_nobody_gets_a_token() {
    assertThat(options("--auth-token=").tokens()).isEqualTo(new LoginOptions.NoTokens());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "simpel",
        "jwt,priv-key",
        "jwt,priv-key=a=b",
        "jwt,ttl=1m,ttl=2m",
        "jwt,ttl=soon",
        "jwt,ttl=0",
        "simple,x"
      })
  void invalid_options_are_refused_with_the_words_of_etcd(String value) {
    assertThat(CommandLine.of("--auth-token=" + value).complaint())
        .startsWith("invalid auth options \"%s\" in --auth-token: ".formatted(value));
  }

  @ParameterizedTest
  @CsvSource({"4,4", "31,31", "3,10", "32,10", "18446744073709551615,10"})
  void as_in_etcd_a_cost_that_bcrypt_does_not_support_becomes_the_default(String given, int used) {
    LoginOptions options = options("--bcrypt-cost=" + given);
    assertThat(options.bcryptCost()).isEqualTo(used);
    assertThat(options.warnings().isEmpty()).isEqualTo(given.equals(Integer.toString(used)));
  }
}
