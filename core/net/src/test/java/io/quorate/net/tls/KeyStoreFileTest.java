package io.quorate.net.tls;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.security.KeyStore;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyStoreFileTest {
  @ParameterizedTest
  @ValueSource(strings = {"JKS", "PKCS12"})
  void an_unusable_store_is_refused_with_the_reason(String type) throws Exception {
    KeyStore store = KeyStore.getInstance(type);
    store.load(null, null);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    store.store(out, "right".toCharArray());
    byte[] empty = out.toByteArray();
    KeyStoreFile right = new KeyStoreFile(Path.of("store"), "right");
    KeyStoreFile wrong = new KeyStoreFile(Path.of("store"), "wrong");

    assertThatThrownBy(() -> right.certificates(empty))
        .hasMessageContaining("no trusted certificate");
    assertThatThrownBy(() -> right.keyPair(empty)).hasMessageContaining("no private key");
    assertThatThrownBy(() -> right.keyPair(new byte[9])).hasMessageContaining("not a key store");
    assertThatThrownBy(() -> wrong.keyPair(empty)).hasMessageContaining("another password");
  }
}
