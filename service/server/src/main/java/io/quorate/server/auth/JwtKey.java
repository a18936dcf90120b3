package io.quorate.server.auth;

import io.quorate.bytes.ControlCharacters;
import io.quorate.net.tls.SignatureKeys;
import io.quorate.net.tls.TlsFileException;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.LoginOptions;
import io.quorate.server.flags.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.interfaces.ECKey;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Signs and verifies JSON web tokens with the algorithm and the keys in `--auth-token`.
///
/// @param signing absent if this server only verifies tokens
record JwtKey(JwtAlgorithm algorithm, Optional<Key> signing, Key verifying) {
  private static final byte[] PROBE = new byte[1];

  /// Reads the keys.
  ///
  /// @throws FlagException if they cannot be used. The message contains etcd's words for the error
  static JwtKey load(LoginOptions.JsonWeb options) {
    JwtAlgorithm algorithm =
        JwtAlgorithm.named(options.signMethod())
            .orElseThrow(() ->
                unusable(
                    "invalid auth signature method \"%s\"; use sign-method= with HS, RS, PS or ES and 256, 384 or 512, or EdDSA"
                        .formatted(ControlCharacters.escape(options.signMethod()))));
    return algorithm.keyAlgorithm().isEmpty()
        ? secret(algorithm, options)
        : pair(algorithm, options);
  }

  private static JwtKey secret(JwtAlgorithm algorithm, LoginOptions.JsonWeb options) {
    byte[] secret =
        options
            .privateKey()
            .map(file -> read(file, content -> content))
            .filter(content -> content.length > 0)
            .orElseThrow(() -> missing("priv-key=, a file with the secret"));
    Key key = new SecretKeySpec(secret, algorithm.javaName());
    return new JwtKey(algorithm, Optional.of(key), key);
  }

  private static JwtKey pair(JwtAlgorithm algorithm, LoginOptions.JsonWeb options) {
    String kind = algorithm.keyAlgorithm();
    PublicKey verifying =
        options
            .publicKey()
            .or(options::privateKey)
            .map(file -> read(file, content -> SignatureKeys.publicKey(content, kind)))
            .orElseThrow(() -> missing("priv-key=, or pub-key= to only verify tokens"));
    if (verifying instanceof ECKey key
        && key.getParams().getCurve().getField().getFieldSize() != algorithm.curveBits()) {
      throw unusable(
          "sign-method=%s requires a key of the curve P-%d"
              .formatted(algorithm.title(), algorithm.curveBits()));
    }
    Optional<Key> signing =
        options
            .privateKey()
            .map(file -> read(file, content -> SignatureKeys.privateKey(content, kind)));
    JwtKey both = new JwtKey(algorithm, signing, verifying);
    if (signing.isPresent() && !both.verifies(PROBE, both.sign(PROBE))) {
      throw unusable("public and private keys don't match");
    }
    return both;
  }

  private interface Parser<T> {
    T parse(byte[] content) throws TlsFileException;
  }

  private static <T> T read(Path file, Parser<T> parser) {
    try {
      return parser.parse(Files.readAllBytes(file));
    } catch (IOException e) {
      throw unusable("cannot read " + Reason.text(e));
    } catch (TlsFileException e) {
      throw unusable("%s %s".formatted(file, e.getMessage()));
    }
  }

  private static FlagException missing(String what) {
    return unusable("missing key data; add " + what);
  }

  private static FlagException unusable(String why) {
    return new FlagException("cannot use --auth-token: " + why);
  }

  /// @throws java.util.NoSuchElementException if this server only verifies tokens
  byte[] sign(byte[] content) {
    try {
      if (!(signing.orElseThrow() instanceof PrivateKey key)) {
        return mac(content);
      }
      Signature signature = algorithm.newSignature();
      signature.initSign(key);
      signature.update(content);
      return signature.sign();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign with " + algorithm, e);
    }
  }

  boolean verifies(byte[] content, byte[] signature) {
    try {
      if (!(verifying instanceof PublicKey key)) {
        return MessageDigest.isEqual(mac(content), signature);
      }
      Signature expected = algorithm.newSignature();
      expected.initVerify(key);
      expected.update(content);
      return expected.verify(signature);
    } catch (SignatureException _) {
      return false; // for example, its length is wrong
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot verify with " + algorithm, e);
    }
  }

  private byte[] mac(byte[] content) throws GeneralSecurityException {
    Mac mac = Mac.getInstance(algorithm.javaName());
    mac.init(verifying);
    return mac.doFinal(content);
  }
}
