package io.quorate.migrate.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.WatchEvent;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyCopyTest {
  @Test
  void only_differences_are_written() {
    assertThat(
            changes(
                List.of(key("a", "1", 0), key("b", "2", 0), key("d", "4", 7), key("e", "5", 0)),
                List.of(key("a", "1", 0), key("b", "x", 0), key("c", "3", 0), key("d", "4", 0))))
        .containsExactly("put b", "delete c", "put d", "put e");
  }

  @Test
  void all_keys_are_new_or_superfluous_if_one_side_is_empty() {
    List<KeyValue> keys = List.of(key("a", "1", 0), key("b", "2", 0));
    assertThat(changes(keys, List.of())).containsExactly("put a", "put b");
    assertThat(changes(List.of(), keys)).containsExactly("delete a", "delete b");
  }

  @Test
  void new_keys_with_leases_are_left_for_later() {
    assertThat(changes(List.of(key("a", "1", 7), key("b", "2", 0)), List.of()))
        .containsExactly("put b");
  }

  @Test
  void the_marker_is_no_difference() {
    KeyValue marker = new KeyValue(Marker.KEY, Bytes.utf8("x"), 1, 1, 1, 0);
    assertThat(changes(List.of(), List.of(marker))).isEmpty();
    assertThat(changes(List.of(marker), List.of())).isEmpty();
  }

  @Test
  void a_marker_is_text() {
    Marker marker = new Marker(-1, 17, Optional.of(Bytes.wrap(new byte[] {0, -1})));
    assertThat(marker.encode().toUtf8()).isEqualTo("source=ffffffffffffffff revision=17 next=AP8=");
    assertThat(Marker.decode(marker.encode())).isEqualTo(marker);
    Marker complete = new Marker(5, 17, Optional.empty());
    assertThat(Marker.decode(complete.encode())).isEqualTo(complete);
  }

  private static List<String> changes(List<KeyValue> wanted, List<KeyValue> present) {
    return KeyCopy.differences(wanted, present).stream()
        .map(change ->
            (change instanceof WatchEvent.Put ? "put " : "delete ") + change.key().toUtf8())
        .toList();
  }

  private static KeyValue key(String key, String value, long lease) {
    return new KeyValue(Bytes.utf8(key), Bytes.utf8(value), 1, 1, 1, lease);
  }
}
