package io.quorate.archive.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.archive.store.Cipher;
import io.quorate.bytes.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlocksTest {
  private final Random random = new Random(1);
  private final ByteArrayOutputStream content = new ByteArrayOutputStream();

  @Test
  void encrypted_values_with_their_keys_are_stored_as_they_are() throws IOException {
    for (int i = 0; i < 10; i++) {
      content.writeBytes(Bytes.utf8("/registry/secrets/default/token-" + i).toArray());
      content.writeBytes(randomBytes(6000));
    }

    assertThat(compress()).hasSize(content.size() + 1).endsWith(content.toByteArray());
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 6000, 30_000})
  void versions_with_the_same_random_value_are_compressed(int length) throws IOException {
    byte[] value = randomBytes(length);
    for (int i = 0; i < 10; i++) {
      content.writeBytes(value);
    }

    assertThat(compress()).hasSizeLessThan(content.size() / 2);
  }

  @Test
  void random_text_is_compressed() throws IOException {
    content.writeBytes(Base64.getEncoder().encode(randomBytes(6000)));

    assertThat(compress()).hasSizeLessThan(content.size() * 4 / 5);
  }

  private byte[] randomBytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  /// Also checks that the content returns.
  private byte[] compress() throws IOException {
    Bytes plain = Bytes.wrap(content.toByteArray());
    byte[] compressed = Blocks.compress(plain);
    Bytes block = Blocks.seal(Cipher.NONE, "object", 0, compressed);
    assertThat(Blocks.open(Cipher.NONE, "object", 0, block)).isEqualTo(plain);
    return compressed;
  }
}
