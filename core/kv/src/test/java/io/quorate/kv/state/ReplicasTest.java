package io.quorate.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.HashResult;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvResult;
import io.quorate.kv.MalformedSnapshotException;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.random.RandomRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Replicas that apply one log have the same results and the same state. One frees memory at once,
/// one as late as possible, and one is restored from snapshots repeatedly.
class ReplicasTest {
  private static final int COMMANDS = 500;

  private final KvStore eager = new KvStore();
  private final KvStore lazy = new KvStore();
  private KvStore restored = new KvStore();
  private final List<Kept> kept = new ArrayList<>();

  /// A view, and what was in it when it was taken.
  private record Kept(KvSnapshot snapshot, List<Bytes> written, KvView view, HashResult hash) {}

  /// @param sum over what all commands have done, as the release 0.1 computes it: its replicas
  ///   compare it with those of this version
  @ParameterizedTest
  @CsvSource({
    "1, 5999776230605201679",
    "2, -1230750152304627628",
    "3, -6979813607606007686",
    "4, 5572799950019524767",
    "5, 8926964401697859354",
    "6, -2826594108054674252",
    "7, -839536024111177442",
    "8, -5057050122404269801"
  })
  void replicas_agree(long seed, long sum) throws MalformedSnapshotException {
    SplittableRandom random = new SplittableRandom(seed);
    RandomRequests requests = new RandomRequests(random.split());
    long actual = 0;
    for (int i = 0; i < COMMANDS; i++) {
      Command command =
          random.nextInt(6) == 0
              ? requests.part(eager.revision())
              : requests.command(eager.revision());
      if (RandomRequests.isAcceptable(command)) {
        actual = 31 * actual + apply(command);
        compareStates(random);
        if (random.nextInt(10) == 0) {
          restore();
        }
      }
    }
    for (Kept each : kept) {
      assertThat(TestStore.snapshotOf(each.snapshot)).isEqualTo(each.written);
      assertThat(each.view.hash(0)).isEqualTo(each.hash);
    }
    assertThat(actual).isEqualTo(sum);
  }

  private long apply(Command command) {
    Bytes encoded = KvCodec.encode(command);
    KvResult result = eager.apply(encoded);
    long fingerprint = eager.fingerprint(result);
    for (KvStore other : List.of(lazy, restored)) {
      KvResult same = other.apply(encoded);
      assertThat(same).as("result of %s", command).isEqualTo(result);
      assertThat(other.fingerprint(same)).as("sum of %s", command).isEqualTo(fingerprint);
    }
    while (eager.continueCompaction()) {}
    return fingerprint;
  }

  private void compareStates(SplittableRandom random) {
    long from = Math.max(0, eager.compactRevision());
    long hashed = Math.max(1, eager.revision() - random.nextInt(8));
    List<KeyValue> changes = eager.view().changes(from, eager.revision());
    for (KvStore other : List.of(lazy, restored)) {
      assertThat(other.view().hash(0)).isEqualTo(eager.view().hash(0));
      assertThat(other.view().hash(hashed)).isEqualTo(eager.view().hash(hashed));
      assertThat(other.view().changes(from, other.revision())).isEqualTo(changes);
    }
  }

  private void restore() throws MalformedSnapshotException {
    List<Bytes> snapshot = TestStore.snapshotOf(eager.snapshot());
    assertThat(TestStore.snapshotOf(lazy.snapshot())).isEqualTo(snapshot);
    assertThat(TestStore.snapshotOf(restored.snapshot())).isEqualTo(snapshot);
    restored = KvStore.restore(snapshot);
    assertThat(restored.bytesInUse()).isEqualTo(eager.bytesInUse());
    kept.add(new Kept(lazy.snapshot(), snapshot, lazy.view(), lazy.view().hash(0)));
  }
}
