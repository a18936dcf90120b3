package io.quorate.net.tls;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;

/// Reads keys for signatures outside of TLS, from PEM files like those of TLS.
///
/// The messages of the exceptions continue a sentence that begins with the name of the file.
public final class SignatureKeys {
  /// The tags of a public key in RFC 5915, and of the parts of PKCS #8 that lead to it.
  private static final int PUBLIC_KEY = 0xa1;

  private static final int ALGORITHM = 0x30;
  private static final int KEY = 0x04;

  private SignatureKeys() {}

  /// The first private key.
  ///
  /// @param algorithm `RSA`, `EC` or `Ed25519`
  /// @throws TlsFileException if the file has no such key
  public static PrivateKey privateKey(byte[] file, String algorithm) throws TlsFileException {
    return Pem.privateKey(Pem.pkcs8(file), algorithm);
  }

  /// The first public key. It may be part of a certificate, or belong to the only private key.
  ///
  /// @param algorithm `RSA`, `EC` or `Ed25519`
  /// @throws TlsFileException if the file has no such key
  public static PublicKey publicKey(byte[] file, String algorithm) throws TlsFileException {
    var encoded = Pem.publicKey(file);
    try {
      return encoded.isPresent()
          ? KeyFactory.getInstance(algorithm).generatePublic(new X509EncodedKeySpec(encoded.get()))
          : derived(Pem.pkcs8(file), algorithm);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new TlsFileException(
          "holds no valid public key, or one of a kind other than " + algorithm);
    }
  }

  private static PublicKey derived(byte[] pkcs8, String algorithm)
      throws GeneralSecurityException, TlsFileException {
    PrivateKey key = Pem.privateKey(pkcs8, algorithm);
    if (key instanceof RSAPrivateCrtKey rsa) {
      return KeyFactory.getInstance(algorithm)
          .generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
    }
    return key instanceof EdECPrivateKey edwards
        ? ofEdwardsCurve(edwards)
        : ofOtherCurve(pkcs8, algorithm);
  }

  /// Java has no method for this, but its generator creates the same pair again from the same
  /// random bytes.
  private static PublicKey ofEdwardsCurve(EdECPrivateKey key) throws GeneralSecurityException {
    byte[] seed = key.getBytes().orElseThrow(IllegalArgumentException::new);
    KeyPairGenerator generator = KeyPairGenerator.getInstance(key.getParams().getName());
    generator.initialize(key.getParams(), new FixedBytes(seed));
    KeyPair pair = generator.generateKeyPair();
    if (!Arrays.equals(pair.getPrivate().getEncoded(), key.getEncoded())) {
      throw new IllegalArgumentException("the generator created another key");
    }
    return pair.getPublic();
  }

  private static final class FixedBytes extends SecureRandom {
    private static final long serialVersionUID = 1;

    private final byte[] content;

    FixedBytes(byte[] content) {
      this.content = content;
    }

    @Override
    public void nextBytes(byte[] bytes) {
      System.arraycopy(content, 0, bytes, 0, bytes.length);
    }
  }

  /// The file contains the public key beside the private one, unless somebody has removed it.
  private static PublicKey ofOtherCurve(byte[] pkcs8, String algorithm)
      throws GeneralSecurityException {
    byte[] curve = Der.find(pkcs8, ALGORITHM).orElseThrow(IllegalArgumentException::new);
    byte[] key = Der.find(pkcs8, KEY).orElseThrow(IllegalArgumentException::new);
    byte[] bits = Der.find(key, PUBLIC_KEY).orElseThrow(IllegalArgumentException::new);
    return KeyFactory.getInstance(algorithm)
        .generatePublic(new X509EncodedKeySpec(Der.sequence(Der.tagged(ALGORITHM, curve), bits)));
  }
}
