package io.quorate.server.call.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.crypto.opts.AllowWeakRSAKey;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.KeyType;
import io.quorate.bytes.ControlCharacters;
import io.quorate.net.tls.SignatureKeys;
import io.quorate.net.tls.TlsFileException;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.LoginOptions;
import io.quorate.server.flags.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPrivateKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Signs and verifies JSON web tokens with the algorithm and the keys in `--auth-token`.
///
/// @param signer absent if this server only verifies tokens
record JwtKey(JWSAlgorithm algorithm, Optional<JWSSigner> signer, JWSVerifier verifier) {
  private static final Pattern METHODS = Pattern.compile("(HS|RS|PS|ES)(256|384|512)|EdDSA");

  /// The shortest secret that Nimbus accepts for all algorithms, while etcd accepts any. HMAC fills
  /// a secret with zeros to at least this length (RFC 2104), so doing that changes no signature.
  private static final int SECRET_BYTES = 64;

  /// Reads the keys.
  ///
  /// @throws FlagException if they cannot be used. The message contains etcd's words for the error
  static JwtKey load(LoginOptions.JsonWeb options) {
    if (!METHODS.matcher(options.signMethod()).matches()) {
      throw unusable(
          "invalid auth signature method \"%s\"; use sign-method= with HS, RS, PS or ES and 256, 384 or 512, or EdDSA"
              .formatted(ControlCharacters.escape(options.signMethod())));
    }
    JWSAlgorithm algorithm = JWSAlgorithm.parse(options.signMethod());
    try {
      return JWSAlgorithm.Family.HMAC_SHA.contains(algorithm)
          ? secret(algorithm, options)
          : pair(algorithm, options);
    } catch (JOSEException e) {
      throw unusable(String.valueOf(e.getMessage()));
    }
  }

  private static JwtKey secret(JWSAlgorithm algorithm, LoginOptions.JsonWeb options)
      throws JOSEException {
    byte[] secret =
        options
            .privateKey()
            .map(file -> read(file, content -> content))
            .filter(content -> content.length > 0)
            .map(content -> Arrays.copyOf(content, Math.max(content.length, SECRET_BYTES)))
            .orElseThrow(() -> missing("priv-key=, a file with the secret"));
    return new JwtKey(algorithm, Optional.of(new MACSigner(secret)), new MACVerifier(secret));
  }

  private static JwtKey pair(JWSAlgorithm algorithm, LoginOptions.JsonWeb options)
      throws JOSEException {
    String kind =
        algorithm.equals(JWSAlgorithm.EdDSA)
            ? EdDsa.KEY_ALGORITHM
            : KeyType.forAlgorithm(algorithm).getValue();
    PublicKey verifying =
        options
            .publicKey()
            .or(options::privateKey)
            .map(file -> read(file, content -> SignatureKeys.publicKey(content, kind)))
            .orElseThrow(() -> missing("priv-key=, or pub-key= to only verify tokens"));
    JWSVerifier verifier =
        switch (verifying) {
          case RSAPublicKey key -> new RSASSAVerifier(key);
          case ECPublicKey key -> new ECDSAVerifier(onCurve(algorithm, key));
          default -> new EdDsa(verifying);
        };
    if (options.privateKey().isEmpty()) {
      return new JwtKey(algorithm, Optional.empty(), verifier);
    }
    PrivateKey signing =
        read(options.privateKey().get(), content -> SignatureKeys.privateKey(content, kind));
    JWSSigner signer =
        switch (signing) {
          // etcd accepts keys of less than 2048 bits.
          case RSAPrivateKey key -> new RSASSASigner(key, Set.of(AllowWeakRSAKey.getInstance()));
          case ECPrivateKey key -> new ECDSASigner(onCurve(algorithm, key));
          default -> new EdDsa(signing);
        };
    JWSObject probe = new JWSObject(new JWSHeader(algorithm), new Payload("probe"));
    probe.sign(signer);
    if (!probe.verify(verifier)) {
      throw unusable("public and private keys don't match");
    }
    return new JwtKey(algorithm, Optional.of(signer), verifier);
  }

  private static <K extends ECKey> K onCurve(JWSAlgorithm algorithm, K key) {
    Curve curve = Curve.forJWSAlgorithm(algorithm).iterator().next();
    if (!curve.equals(Curve.forECParameterSpec(key.getParams()))) {
      throw unusable("sign-method=%s requires a key of the curve %s".formatted(algorithm, curve));
    }
    return key;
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
  String sign(Payload payload) {
    JWSObject token =
        new JWSObject(new JWSHeader.Builder(algorithm).type(JOSEObjectType.JWT).build(), payload);
    try {
      token.sign(signer.orElseThrow());
    } catch (JOSEException e) {
      throw new IllegalStateException("cannot sign with " + algorithm, e);
    }
    return token.serialize();
  }

  /// Whether a token is signed with this key and this algorithm, whatever its header asks for.
  boolean verifies(JWSObject token) throws JOSEException {
    return token.getHeader().getAlgorithm().equals(algorithm) && token.verify(verifier);
  }
}
