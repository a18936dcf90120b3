package io.quorate.kv.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Conflict;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.random.RandomRequests;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.tree.NodeStat;
import io.quorate.kv.tree.TreeAnswer;
import io.quorate.kv.tree.TreeError;
import io.quorate.kv.tree.TreeResult;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class KvResultCodecTest {
  private static final KeyValue KV = new KeyValue(Bytes.utf8("k"), Bytes.utf8("v"), 2, 3, 4, -5);

  private static List<KvResult> samples() {
    List<KvResult> samples = new ArrayList<>(List.of(KvError.values()));
    samples.add(new KvResponse.Compact(7));
    samples.add(new KvResponse.Put(7, Optional.empty()));
    samples.add(new KvResponse.Put(Long.MAX_VALUE, Optional.of(KV)));
    samples.add(new KvResponse.DeleteRange(7, 300, List.of(KV, KV.withoutValue())));
    samples.add(new KvResponse.Range(7, List.of(KV), true, 1L << 40));
    samples.add(new KvResponse.Range(7, List.of(), false, 0));
    samples.add(
        new KvResponse.Txn(
            7,
            true,
            List.of(
                new KvResponse.Put(7, Optional.of(KV)),
                new KvResponse.Txn(
                    0, false, List.of(new KvResponse.Range(7, List.of(KV), true, 1))))));
    samples.add(new KvResponse.Commit(7));
    samples.add(new KvResponse.Prepare(7));
    samples.add(new KvResponse.Finish(7, true));
    samples.add(new KvResponse.Finish(7, false));
    samples.add(new Conflict.Locked(List.of(Bytes.utf8("t1"), Bytes.utf8("t2"))));
    samples.add(new Conflict.Changed(Bytes.utf8("a"), Bytes.utf8("b")));
    samples.add(new KvResponse.GrantLease(7));
    samples.add(new KvResponse.RevokeLease(7));
    samples.add(new KvResponse.TakeOverLeases(7, 3));
    samples.add(new KvResponse.AttachTreeSession(7, 6));
    samples.add(new KvResponse.DeleteUnusedNodes(7));
    NodeStat stat = new NodeStat(1, 2, 3, 4, 5, 6, 7, -8, 9, 10, 11);
    List<TreeResult> results =
        List.of(
            new TreeResult.Created("/a", stat),
            new TreeResult.Changed(stat),
            new TreeResult.Done(),
            new TreeResult.Failed(TreeError.QUOTA_EXCEEDED));
    samples.add(new KvResponse.ChangeTree(7, List.of(new TreeAnswer(6, results))));
    return samples;
  }

  @Test
  void every_result_is_decoded_to_what_was_encoded() {
    for (KvResult sample : samples()) {
      assertThat(KvResultCodec.decode(KvResultCodec.encode(sample))).isEqualTo(sample);
    }
  }

  @Test
  void the_encoding_does_not_change() {
    assertThat(
            samples().stream()
                .map(each -> HexFormat.of().formatHex(KvResultCodec.encode(each).toArray())))
        .containsExactly(
            "010100",
            "010101",
            "010102",
            "010103",
            "010104",
            "010105",
            "010106",
            "010107",
            "010108",
            "010109",
            "01010a",
            "01010b",
            "01010c",
            "01010d",
            "01010e",
            "01010f",
            "010110",
            "010111",
            "010112",
            "010113",
            "010207",
            "01030700",
            "0103ffffffffffffffff7f01016b0176020304fbffffffffffffffff01",
            "010407ac0202016b0176020304fbffffffffffffffff01016b00020304fbffffffffffffffff01",
            "0105070180808080802001016b0176020304fbffffffffffffffff01",
            "010507000000",
            "0106070102030701016b0176020304fbffffffffffffffff01060000010507010101016b01760203"
                + "04fbffffffffffffffff01",
            "010707",
            "010807",
            "01090701",
            "01090700",
            "010a02027431027432",
            "010b01610162",
            "010c07",
            "010d07",
            "010e0703",
            "010f0706",
            "011107",
            "01100701060401022f6101020304000000050000000600000007fffffffffffffff8000000090000000a0b"
                + "0201020304000000050000000600000007fffffffffffffff8000000090000000a0b03047d");
  }

  @Test
  void results_of_random_commands_are_decoded_to_what_was_encoded() {
    for (long seed = 1; seed <= 5; seed++) {
      RandomRequests requests = new RandomRequests(new SplittableRandom(seed));
      KvStore store = new KvStore();
      for (int i = 0; i < 1000; i++) {
        KvResult result = store.apply(requests.command(store.revision()));
        assertThat(KvResultCodec.decode(KvResultCodec.encode(result))).isEqualTo(result);
        KvResult ofPart = store.apply(requests.part(store.revision()));
        assertThat(KvResultCodec.decode(KvResultCodec.encode(ofPart))).isEqualTo(ofPart);
      }
    }
  }

  @Test
  void truncated_or_extended_results_are_refused() {
    for (KvResult sample : samples()) {
      Bytes whole = KvResultCodec.encode(sample);
      for (int length = 0; length < whole.length(); length++) {
        Bytes cut = whole.slice(0, length);
        assertThatThrownBy(() -> KvResultCodec.decode(cut))
            .isInstanceOf(IllegalArgumentException.class);
      }
      byte[] longer = new byte[whole.length() + 1];
      System.arraycopy(whole.toArray(), 0, longer, 0, whole.length());
      assertThatThrownBy(() -> KvResultCodec.decode(Bytes.wrap(longer)))
          .hasMessageContaining("too many");
    }
  }

  /// Damage may go unnoticed here, which checksums are for, but must not do anything worse.
  @Test
  void corrupt_bytes_are_decoded_or_refused() {
    SplittableRandom random = new SplittableRandom(1);
    for (KvResult sample : samples()) {
      byte[] whole = KvResultCodec.encode(sample).toArray();
      for (int i = 0; i < 2000; i++) {
        byte[] damaged = whole.clone();
        damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
        try {
          assertThat(KvResultCodec.decode(Bytes.wrap(damaged))).isNotNull();
        } catch (IllegalArgumentException e) {
          assertThat(e).hasMessageContaining("at byte");
        }
      }
    }
  }

  @Test
  void deep_nesting_is_refused() {
    byte[] deep = new byte[1 + 4 * 300];
    deep[0] = 1;
    for (int i = 0; i < 300; i++) {
      deep[1 + 4 * i] = 6; // a txn
      deep[4 + 4 * i] = 1; // with one response
    }
    assertThatThrownBy(() -> KvResultCodec.decode(Bytes.wrap(deep)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("deep");
  }
}
