package io.quorate.kv.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.kv.KvError;
import io.quorate.kv.KvResult;
import io.quorate.kv.random.RandomRequests;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.state.TestStore;
import java.util.EnumSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FingerprintTest {
  /// Members of two releases compare their fingerprints during a rolling upgrade. Members with
  /// different ones count as damaged and stop. If this number has to change,
  /// [KvStore#FINGERPRINT_VERSION] must change, too. Renaming a constant of [KvError] also changes
  /// it.
  @Test
  void the_same_commands_have_the_same_fingerprints_in_every_release_of_this_version() {
    TestStore store = new TestStore();
    RandomRequests requests = new RandomRequests(new Random(1));
    long sum = 0;
    for (int i = 0; i < 5000; i++) {
      KvResult result = store.apply(requests.command(store.revision()));
      sum = 31 * sum + store.store().fingerprint(result);
    }
    // The later ones only answer commands that earlier releases do not know.
    for (KvError error : EnumSet.range(KvError.EMPTY_KEY, KvError.NO_SPACE)) {
      sum = 31 * sum + new Fingerprint().take(error);
    }
    assertThat(KvStore.FINGERPRINT_VERSION).isZero();
    assertThat(sum).isEqualTo(-8_710_159_737_227_009_240L);
  }

  /// The second replica has its state from a snapshot, and has not executed the last command.
  @Test
  void the_fingerprint_of_a_repeated_command_depends_only_on_its_result() {
    TestStore store = new TestStore();
    KvResult first = store.put("a", "1");
    long executed = store.store().fingerprint(first);
    KvResult second = store.put("b", "2");
    var _ = store.store().fingerprint(second);
    assertThat(store.store().fingerprint(first))
        .isEqualTo(new KvStore().fingerprint(first))
        .isNotEqualTo(executed);
  }
}
