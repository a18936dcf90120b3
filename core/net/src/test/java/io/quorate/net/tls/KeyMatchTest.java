package io.quorate.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.RSAPrivateCrtKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyMatchTest {
  @Test
  void an_rsa_key_matches_without_a_signature() throws GeneralSecurityException {
    KeyPair pair = generate("RSA");
    assertThat(KeyMatch.hasMatchingFactors(pair.getPrivate(), pair.getPublic())).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSA", "EC"})
  void a_key_matches_only_its_own_public_key(String algorithm) throws GeneralSecurityException {
    KeyPair pair = generate(algorithm);
    assertThat(KeyMatch.matches(pair.getPrivate(), pair.getPublic())).isTrue();
    assertThat(KeyMatch.matches(pair.getPrivate(), generate("RSA").getPublic())).isFalse();
    assertThat(KeyMatch.matches(pair.getPrivate(), generate("EC").getPublic())).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6})
  void an_rsa_key_with_a_damaged_number_does_not_match(int index) throws GeneralSecurityException {
    KeyPair pair = generate("RSA");
    RSAPrivateCrtKey key = (RSAPrivateCrtKey) pair.getPrivate();
    BigInteger[] parts = {
      key.getModulus(),
      key.getPublicExponent(),
      key.getPrimeP(),
      key.getPrimeQ(),
      key.getPrimeExponentP(),
      key.getPrimeExponentQ(),
      key.getCrtCoefficient()
    };
    parts[index] = parts[index].flipBit(5);
    BigInteger exponent = key.getPrivateExponent();
    RSAPrivateCrtKeySpec spec =
        new RSAPrivateCrtKeySpec(
            parts[0], parts[1], exponent, parts[2], parts[3], parts[4], parts[5], parts[6]);
    PrivateKey damaged = KeyFactory.getInstance("RSA").generatePrivate(spec);

    assertThat(KeyMatch.matches(damaged, pair.getPublic())).isFalse();
  }

  private static KeyPair generate(String algorithm) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(algorithm.equals("RSA") ? 1024 : 256);
    return generator.generateKeyPair();
  }
}
