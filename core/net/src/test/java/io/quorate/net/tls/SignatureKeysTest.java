package io.quorate.net.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.net.fixture.Authority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SignatureKeysTest {
  @TempDir private Path folder;

  private static byte[] pem(String label, byte[] content) {
    return Authority.pem(label, content).getBytes(US_ASCII);
  }

  private static KeyPair keys(String algorithm) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    if (algorithm.equals("EC")) {
      generator.initialize(256);
    }
    return generator.generateKeyPair();
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSA", "EC", "Ed25519"})
  void both_keys_of_a_pair_are_read(String algorithm) throws Exception {
    KeyPair keys = keys(algorithm);
    byte[] file = pem("PRIVATE KEY", keys.getPrivate().getEncoded());
    assertThat(SignatureKeys.privateKey(file, algorithm)).isEqualTo(keys.getPrivate());
    assertThat(SignatureKeys.publicKey(pem("PUBLIC KEY", keys.getPublic().getEncoded()), algorithm))
        .isEqualTo(keys.getPublic());
  }

  /// openssl stores both keys of an elliptic curve in one file.
  @Test
  void the_public_key_beside_a_private_one_is_found() throws Exception {
    KeyPair keys = keys("EC");
    SubjectPublicKeyInfo info = SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded());
    byte[] both =
        new ECPrivateKey(
                256,
                ((java.security.interfaces.ECPrivateKey) keys.getPrivate()).getS(),
                info.getPublicKeyData(),
                info.getAlgorithm().getParameters())
            .getEncoded();
    assertThat(SignatureKeys.publicKey(pem("EC PRIVATE KEY", both), "EC"))
        .isEqualTo(keys.getPublic());
    assertThatThrownBy(
            () -> SignatureKeys.publicKey(pem("PRIVATE KEY", keys.getPrivate().getEncoded()), "EC"))
        .hasMessage("holds no valid public key, or one of a kind other than EC");
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSA", "Ed25519"})
  void a_private_key_determines_the_public_one(String algorithm) throws Exception {
    KeyPair keys = keys(algorithm);
    byte[] file = pem("PRIVATE KEY", keys.getPrivate().getEncoded());
    assertThat(SignatureKeys.publicKey(file, algorithm)).isEqualTo(keys.getPublic());
  }

  @Test
  void public_keys_are_found_in_certificates_and_in_pkcs_1() throws Exception {
    KeyPairFiles files = new Authority(folder, "ca").issue("ann");
    assertThat(SignatureKeys.publicKey(Files.readAllBytes(files.certificate()), "EC"))
        .isEqualTo(Authority.certificate(files).getPublicKey());
    KeyPair keys = keys("RSA");
    byte[] pkcs1 =
        SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded())
            .getPublicKeyData()
            .getBytes();
    assertThat(SignatureKeys.publicKey(pem("RSA PUBLIC KEY", pkcs1), "RSA"))
        .isEqualTo(keys.getPublic());
  }

  @Test
  void keys_of_other_kinds_are_refused() throws Exception {
    byte[] file = pem("PUBLIC KEY", keys("RSA").getPublic().getEncoded());
    assertThatThrownBy(() -> SignatureKeys.publicKey(file, "EC"))
        .hasMessage("holds no valid public key, or one of a kind other than EC");
    assertThatThrownBy(() -> SignatureKeys.publicKey(new byte[0], "EC"))
        .hasMessage("holds no private key in PEM form");
  }
}
