package io.quorate.server.call.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.server.cluster.AuthCommand;
import io.quorate.server.cluster.AuthState;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LoginsTest {
  private static final int COST = 4;

  private final Logins logins =
      new Logins(
          COST,
          new SimpleTokens(Duration.ofMinutes(1), InstantSource.system(), System::nanoTime),
          Runnable::run);

  /// Clients repeat the login after this error.
  @Test
  void a_login_fails_for_the_moment_while_a_restored_cluster_has_no_secret() {
    String hash = logins.hash("tea").join();
    AuthState restored =
        new AuthState(true, 7, new TreeMap<>(), new TreeMap<>(), Bytes.EMPTY)
            .after(new AuthCommand.AddUser("ann", Optional.of(hash)));
    assertThatThrownBy(() -> logins.login("ann", "tea", restored).join())
        .hasRootCauseMessage(
            "UNAVAILABLE: quorate: this cluster was restored and is still starting; try again");
    AuthState ready = restored.after(new AuthCommand.Enable(Bytes.utf8("secret")));
    String token = logins.login("ann", "tea", ready).join();
    assertThat(logins.caller(new Credentials.Token(token), ready))
        .hasValueSatisfying(caller -> assertThat(caller.user()).isEqualTo("ann"));
  }
}
