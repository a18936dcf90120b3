package io.quorate.server.call.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.server.cluster.AuthState;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NumberCipherTest {
  private static final AuthState STATE =
      new AuthState(true, 2, new TreeMap<>(), new TreeMap<>(), Bytes.utf8("secret"));

  @Test
  void only_the_same_user_finds_the_number_again() {
    NumberCipher ann = NumberCipher.of("ann", STATE);
    NumberCipher bob = NumberCipher.of("bob", STATE);
    for (long number : new long[] {0, 1, 2, -1, Long.MAX_VALUE, Long.MIN_VALUE, 1L << 32}) {
      long shown = ann.encrypt(number);
      assertThat(shown).isNotEqualTo(number);
      assertThat(ann.decrypt(shown)).isEqualTo(number);
      assertThat(bob.decrypt(shown)).isNotEqualTo(number);
      assertThat(NumberCipher.NONE.decrypt(NumberCipher.NONE.encrypt(number))).isEqualTo(number);
      assertThat(NumberCipher.NONE.encrypt(number)).isEqualTo(number);
    }
  }
}
