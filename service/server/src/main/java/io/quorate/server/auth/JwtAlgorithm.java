package io.quorate.server.auth;

import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The signature algorithms of JSON web tokens (RFC 7518, RFC 8037) that etcd supports.
enum JwtAlgorithm {
  HS256("HS256", "", "HmacSHA256"),
  HS384("HS384", "", "HmacSHA384"),
  HS512("HS512", "", "HmacSHA512"),
  RS256("RS256", "RSA", "SHA256withRSA"),
  RS384("RS384", "RSA", "SHA384withRSA"),
  RS512("RS512", "RSA", "SHA512withRSA"),
  PS256("PS256", "RSA", "RSASSA-PSS", pss("SHA-256", MGF1ParameterSpec.SHA256, 32)),
  PS384("PS384", "RSA", "RSASSA-PSS", pss("SHA-384", MGF1ParameterSpec.SHA384, 48)),
  PS512("PS512", "RSA", "RSASSA-PSS", pss("SHA-512", MGF1ParameterSpec.SHA512, 64)),
  ES256("ES256", "EC", "SHA256withECDSAinP1363Format"),
  ES384("ES384", "EC", "SHA384withECDSAinP1363Format"),
  ES512("ES512", "EC", "SHA512withECDSAinP1363Format"),
  ED_DSA("EdDSA", "Ed25519", "Ed25519");

  private final String title;
  private final String keyAlgorithm;
  private final String javaName;

  // Parameter specifications are immutable, but the checker sees only an interface.
  @SuppressWarnings("ImmutableEnumChecker")
  private final @Nullable AlgorithmParameterSpec parameters;

  JwtAlgorithm(String title, String keyAlgorithm, String javaName) {
    this(title, keyAlgorithm, javaName, null);
  }

  JwtAlgorithm(
      String title,
      String keyAlgorithm,
      String javaName,
      @Nullable AlgorithmParameterSpec parameters) {
    this.title = title;
    this.keyAlgorithm = keyAlgorithm;
    this.javaName = javaName;
    this.parameters = parameters;
  }

  private static PSSParameterSpec pss(String hash, MGF1ParameterSpec mask, int saltBytes) {
    return new PSSParameterSpec(hash, "MGF1", mask, saltBytes, PSSParameterSpec.TRAILER_FIELD_BC);
  }

  static Optional<JwtAlgorithm> named(String title) {
    return Arrays.stream(values()).filter(each -> each.title.equals(title)).findFirst();
  }

  /// The name in tokens and flags.
  String title() {
    return title;
  }

  /// `RSA`, `EC` or `Ed25519`. Empty if the same secret signs and verifies.
  String keyAlgorithm() {
    return keyAlgorithm;
  }

  /// The size of the only curve that this algorithm allows, or 0 if it uses none of several.
  int curveBits() {
    return switch (this) {
      case ES256 -> 256;
      case ES384 -> 384;
      case ES512 -> 521;
      default -> 0;
    };
  }

  String javaName() {
    return javaName;
  }

  Signature newSignature() throws GeneralSecurityException {
    Signature signature = Signature.getInstance(javaName);
    if (parameters != null) {
      signature.setParameter(parameters);
    }
    return signature;
  }
}
