package io.quorate.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class KeyTextTest {
  @Test
  void text_of_any_script_stays_readable_as_one_word() {
    assertThat(KeyText.escape(Bytes.utf8("/订单/a b\\\n\u202e").toArray()))
        .isEqualTo("/订单/a\\x20b\\x5c\\x0a\\xe2\\x80\\xae");
  }

  @Test
  void binary_bytes_and_a_truncated_character_keep_their_values() {
    assertThat(KeyText.escape(HexFormat.of().parseHex("ff6bfee8aea2e58d")))
        .isEqualTo("\\xffk\\xfe订\\xe5\\x8d");
  }
}
