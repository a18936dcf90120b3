package io.quorate.net.tls;

import static java.math.BigInteger.ONE;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.interfaces.RSAPublicKey;

/// Checks that a private RSA or EC key belongs to a public key.
final class KeyMatch {
  private KeyMatch() {}

  static boolean matches(PrivateKey key, PublicKey certified) {
    return hasMatchingFactors(key, certified) || signsFor(key, certified);
  }

  /// Checks the numbers with which an RSA key signs. A trial signature would delay the start of a
  /// server, because the JVM has not yet compiled its arithmetic.
  static boolean hasMatchingFactors(PrivateKey key, PublicKey certified) {
    if (!(key instanceof RSAPrivateCrtKey own && certified instanceof RSAPublicKey rsa)
        || own.getParams() != null
        || rsa.getParams() != null) {
      return false;
    }
    BigInteger p = own.getPrimeP();
    BigInteger q = own.getPrimeQ();
    BigInteger e = rsa.getPublicExponent();
    return own.getModulus().equals(rsa.getModulus())
        && own.getPublicExponent().equals(e)
        && p.multiply(q).equals(rsa.getModulus())
        && areInverse(e, own.getPrimeExponentP(), p.subtract(ONE))
        && areInverse(e, own.getPrimeExponentQ(), q.subtract(ONE))
        && areInverse(q, own.getCrtCoefficient(), p);
  }

  private static boolean areInverse(BigInteger a, BigInteger b, BigInteger modulus) {
    return modulus.signum() > 0 && a.multiply(b).mod(modulus).equals(ONE);
  }

  private static boolean signsFor(PrivateKey key, PublicKey certified) {
    try {
      Signature signature =
          Signature.getInstance(
              key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
      signature.initSign(key);
      byte[] signed = signature.sign();
      signature.initVerify(certified);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
