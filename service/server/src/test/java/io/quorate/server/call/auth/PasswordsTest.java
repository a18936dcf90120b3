package io.quorate.server.call.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.base.rpc.FairQueue;
import io.quorate.server.base.rpc.WorkerPool;
import io.quorate.server.base.rpc.WorkerThreads;
import io.quorate.testsupport.SlowTest;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordsTest {
  private static final int COST = 4;

  /// Keeps the thread busy for about a quarter of a second.
  private static final String SLOW = "$2a$12$XajjQvNhvvRt5GSeFk1xFeyqRrsxkhBkUiQeg0dt.wU1qD4aFDcga";

  private final WorkerPool pool = new WorkerPool("long", 1);
  private final FairQueue queue = pool.fairQueue(1, WorkerThreads.PASSWORDS_WAITING_MAX);
  private final Passwords passwords = new Passwords(COST, queue);

  @AfterEach
  void close() {
    pool.stop();
  }

  @Test
  void a_hash_has_the_form_of_etcd_and_matches_its_password_only() {
    String hash = passwords.hash("pässword").join();
    assertThat(hash).matches("\\$2a\\$04\\$[./A-Za-z0-9]{53}");
    assertThat(passwords.hash("pässword").join()).isNotEqualTo(hash);
    assertThat(passwords.matches("ann", "ann", hash, "pässword").join()).isTrue();
    assertThat(passwords.matches("ann", "ann", hash, "Pässword").join()).isFalse();
    assertThat(passwords.matches("ann", "ann", hash, "").join()).isFalse();
  }

  /// From the tests of the library that etcd uses.
  @ParameterizedTest
  @CsvSource({
    "allmine, $2a$10$XajjQvNhvvRt5GSeFk1xFeyqRrsxkhBkUiQeg0dt.wU1qD4aFDcga",
    "012345678901234567890123456789012345678901234567890123456,"
        + " $2a$10$XajjQvNhvvRt5GSeFk1xFe5l47dONXg781AmZtd869sO8zfsHuw7C"
  })
  void hashes_of_etcd_match(String password, String hash) {
    assertThat(passwords.matches("ann", "ann", hash, password).join()).isTrue();
  }

  @Test
  void as_in_etcd_only_72_bytes_of_a_password_count_and_a_longer_one_cannot_be_set() {
    String longest = "ä".repeat(36);
    String hash = passwords.hash(longest).join();
    assertThat(passwords.matches("ann", "ann", hash, longest + "x").join()).isTrue();
    assertThat(passwords.matches("ann", "ann", hash, longest.substring(1) + "xy").join()).isFalse();
    assertThat(passwords.matches("ann", "ann", hash, longest.substring(1)).join()).isFalse();
    assertThatThrownBy(() -> passwords.hash(longest + "x").join())
        .hasRootCauseMessage("UNKNOWN: bcrypt: password length exceeds 72 bytes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "$",
        "$2a$04$short",
        "$1a$10$XajjQvNhvvRt5GSeFk1xFeyqRrsxkhBkUiQeg0dt.wU1qD4aFDcga",
        "$2a$03$XajjQvNhvvRt5GSeFk1xFeyqRrsxkhBkUiQeg0dt.wU1qD4aFDcga",
        "$2a$32$XajjQvNhvvRt5GSeFk1xFeyqRrsxkhBkUiQeg0dt.wU1qD4aFDcga",
        "$2a$1x$XajjQvNhvvRt5GSeFk1xFeyqRrsxkhBkUiQeg0dt.wU1qD4aFDcga",
        "$2a$04$XajjQvNhvvRt5GSeFk1xFeyqRrsxkhBkUiQeg0dt.wU1qD4aFDcg!",
        "$2a$04$XajjQvNhvvRt5GSeFk1xFeyqRrsxkhBkUiQeg0dt.wU1qD4aFDc  ",
        "$2a$04$XajjQvNhvvRt5GSeFk1xFeyqRrsxkhBkUiQeg0dt.wU1qD4aFDcä"
      })
  void a_malformed_hash_matches_nothing(String hash) {
    assertThat(passwords.matches("ann", "ann", hash, "allmine").join()).isFalse();
  }

  @Test
  void a_correct_password_is_checked_once_until_it_changes() {
    String old = passwords.hash("old").join();
    String changed = passwords.hash("new").join();
    assertThat(passwords.matches("ann", "ann", old, "old").join()).isTrue();
    pool.stop(); // now, only what is remembered can be answered
    assertThat(passwords.matches("ann", "ann", old, "old").join()).isTrue();
    for (CompletableFuture<Boolean> other :
        List.of(
            passwords.matches("ann", "ann", old, "older"),
            passwords.matches("ann", "ann", changed, "old"),
            passwords.matches("bob", "bob", old, "old"))) {
      assertThatThrownBy(other::join)
          .hasRootCauseMessage("UNAVAILABLE: etcdserver: server stopped");
    }
  }

  @Test
  void many_clients_can_log_in_at_once_with_the_same_password() {
    String hash = passwords.hash("secret").join();
    var _ = passwords.matches("bob", "bob", SLOW, "x");
    List<CompletableFuture<Boolean>> logins = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      logins.add(passwords.matches("ann", "ann", hash, "secret"));
    }
    assertThat(logins).allSatisfy(login -> assertThat(login.join()).isTrue());
  }

  @Test
  void a_login_does_not_wait_for_another_one_if_there_are_processors() {
    Passwords two = new Passwords(COST, pool.fairQueue(2, WorkerThreads.PASSWORDS_WAITING_MAX));
    String hash = two.hash("secret").join();
    var other = two.matches("bob", "bob", SLOW.replace("$12$", "$13$"), "x");
    assertThat(two.matches("ann", "ann", hash, "secret").join()).isTrue();
    assertThat(other).isNotDone();
  }

  @Test
  void a_login_that_finds_the_queue_full_is_refused_and_can_be_repeated() {
    String hash = passwords.hash("secret").join();
    Iterator<FairQueue> queues = List.of(pool.fairQueue(1, 0), queue).iterator();
    Passwords limited = new Passwords(COST, task -> queues.next().execute(task));
    assertThatThrownBy(() -> limited.matches("ann", "ann", hash, "secret").join())
        .hasRootCauseMessage("RESOURCE_EXHAUSTED: etcdserver: too many requests");
    assertThat(limited.matches("ann", "ann", hash, "secret").join()).isTrue();
  }

  @Test
  void checks_are_refused_while_many_others_wait() {
    String hash = passwords.hash("secret").join();
    CompletableFuture<Boolean> first = passwords.matches("ann", "ann", hash, "guess");
    CompletableFuture<Boolean> last = first;
    for (int i = 0; i < 10_000 && !last.isCompletedExceptionally(); i++) {
      last = passwords.matches("ann", "ann", hash, "guess " + i);
    }
    assertThatThrownBy(last::join)
        .hasRootCauseMessage("RESOURCE_EXHAUSTED: etcdserver: too many requests");
    assertThat(first.join()).isFalse();
  }

  @SlowTest
  @Test
  void wrong_passwords_of_one_tenant_do_not_keep_out_the_others() {
    String hash = passwords.hash("secret").join();
    List<CompletableFuture<Boolean>> guesses = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      guesses.add(passwords.matches("shop", "user " + i, SLOW, "guess " + i));
    }
    assertThat(guesses).filteredOn(guess -> !guess.isCompletedExceptionally()).hasSize(8);
    assertThat(passwords.matches("bob", "bob", hash, "secret").join()).isTrue();
  }

  @Test
  void checks_that_wait_fail_when_the_server_stops() {
    var waiting = new Passwords(COST, pool.fairQueue(0, 1)).matches("ann", "ann", SLOW, "y");
    pool.stop();
    assertThatThrownBy(waiting::join)
        .hasRootCauseMessage("UNAVAILABLE: etcdserver: server stopped");
  }
}
