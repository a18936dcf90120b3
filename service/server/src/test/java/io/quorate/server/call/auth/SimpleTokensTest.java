package io.quorate.server.call.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.server.cluster.AuthCommand;
import io.quorate.server.cluster.AuthState;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SimpleTokensTest {
  private static final Duration LIFETIME = Duration.ofMinutes(5);
  private static final AuthState STATE =
      AuthState.INITIAL
          .after(new AuthCommand.AddUser("ann", Optional.of("hash")))
          .after(new AuthCommand.AddUser("bob", Optional.of("hash")))
          .after(new AuthCommand.Enable(Bytes.utf8("secret")));
  private static final Optional<Caller> ANN = Optional.of(new Caller("ann", STATE.revision()));

  private Duration time = Duration.ZERO;

  private final SimpleTokens member = member(Duration.ZERO);
  private final SimpleTokens other = member(Duration.ZERO);

  /// @param ahead the difference of this member's clock
  private SimpleTokens member(Duration ahead) {
    return new SimpleTokens(
        LIFETIME,
        () -> Instant.ofEpochSecond(1_800_000_000).plus(time).plus(ahead),
        () -> time.toNanos());
  }

  private String token() {
    return member.issue("ann", STATE.user("ann").orElseThrow(), STATE);
  }

  private void pass(Duration duration) {
    time = time.plus(duration);
  }

  @Test
  void every_member_accepts_a_token() {
    String token = token();
    assertThat(token).matches("[A-Za-z0-9_-]+");
    assertThat(member.verify(token, STATE)).isEqualTo(ANN);
    assertThat(other.verify(token, STATE)).isEqualTo(ANN);
  }

  @Test
  void a_token_expires_when_it_is_not_used() {
    String token = token();
    pass(LIFETIME.minusSeconds(1));
    assertThat(member.verify(token, STATE)).isPresent();
    pass(LIFETIME.minusSeconds(1));
    assertThat(member.verify(token, STATE)).isPresent();
    pass(LIFETIME);
    assertThat(member.verify(token, STATE)).isEmpty();
    assertThat(other.verify(token, STATE)).isEmpty();
  }

  @Test
  void a_replica_accepts_a_token_that_the_forwarding_member_has_kept_alive() {
    String token = token();
    pass(LIFETIME.multipliedBy(2));
    other.noteUse(token, STATE);
    assertThat(other.verify(token, STATE)).isEqualTo(ANN);
  }

  @Test
  void the_owner_of_an_expired_token_is_known_unless_it_is_forged() {
    String token = token();
    pass(LIFETIME.multipliedBy(100));
    AuthState changed = STATE.after(new AuthCommand.ChangePassword("ann", "new"));
    assertThat(member.owner(token, changed)).contains("ann");
    assertThat(other.owner(token, changed)).contains("ann");
    assertThat(other.owner("A" + token.substring(1) + "AAAA", changed)).isEmpty();
    assertThat(other.owner(token, STATE.after(new AuthCommand.Disable()))).isEmpty();
  }

  @Test
  void the_clocks_of_members_may_differ_by_seconds() {
    SimpleTokens late = member(Duration.ofSeconds(-4));
    SimpleTokens early = member(Duration.ofSeconds(4));
    String token = token();
    assertThat(late.verify(token, STATE)).isEqualTo(ANN);
    pass(LIFETIME.minusSeconds(1));
    assertThat(early.verify(token, STATE)).isEqualTo(ANN);
  }

  @Test
  void a_changed_truncated_or_foreign_token_is_refused() {
    String token = token();
    for (int i = 0; i < token.length(); i++) {
      char changed = token.charAt(i) == 'A' ? 'Q' : 'A';
      assertThat(member.verify(token.substring(0, i) + changed + token.substring(i + 1), STATE))
          .as("change at %d", i)
          .isEmpty();
      assertThat(member.verify(token.substring(0, i), STATE)).as("%d characters", i).isEmpty();
    }
    assertThat(member.verify(token + "AAAA", STATE)).isEmpty();
    assertThat(member.verify("gXpvLBcwFQjlNQaE.12", STATE)).isEmpty(); // a token of etcd
    AuthState foreign =
        STATE
            .after(new AuthCommand.Disable())
            .after(new AuthCommand.Enable(Bytes.utf8("another secret")));
    assertThat(member.verify(token, foreign)).isEmpty();
    assertThat(member.verify(token, STATE.after(new AuthCommand.Disable()))).isEmpty();
  }

  @Test
  void a_token_ends_with_the_password_and_with_the_user() {
    String token = token();
    assertThat(member.verify(token, STATE)).isPresent();
    AuthState deleted = STATE.after(new AuthCommand.DeleteUser("ann"));
    for (AuthState changed :
        new AuthState[] {
          STATE.after(new AuthCommand.ChangePassword("ann", "new")),
          deleted,
          deleted.after(new AuthCommand.AddUser("ann", Optional.of("hash")))
        }) {
      assertThat(member.verify(token, changed)).isEmpty();
      assertThat(other.verify(token, changed)).isEmpty();
    }
  }

  @Test
  void other_changes_do_not_end_a_token() {
    AuthState changed =
        STATE
            .after(new AuthCommand.ChangePassword("bob", "new"))
            .after(new AuthCommand.AddRole("reader"));
    assertThat(member.verify(token(), changed))
        .isEqualTo(Optional.of(new Caller("ann", changed.revision())));
  }

  @Test
  void many_logins_within_a_second_need_one_token() {
    String token = token();
    pass(Duration.ofMillis(900));
    assertThat(token()).isEqualTo(token);
    pass(Duration.ofMillis(900));
    assertThat(token()).isNotEqualTo(token);
  }
}
