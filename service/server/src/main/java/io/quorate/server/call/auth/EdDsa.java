package io.quorate.server.call.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.impl.BaseJWSProvider;
import com.nimbusds.jose.util.Base64URL;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.util.Set;

/// Signs and verifies tokens with the JDK's Ed25519. Nimbus would need Google's Tink for that.
final class EdDsa extends BaseJWSProvider implements JWSSigner, JWSVerifier {
  static final String KEY_ALGORITHM = "Ed25519";

  private final Key key;

  /// @param key private for signing, public for verifying
  EdDsa(Key key) {
    super(Set.of(JWSAlgorithm.EdDSA));
    this.key = key;
  }

  @Override
  public Base64URL sign(JWSHeader header, byte[] content) throws JOSEException {
    try {
      Signature signature = Signature.getInstance(KEY_ALGORITHM);
      signature.initSign((PrivateKey) key);
      signature.update(content);
      return Base64URL.encode(signature.sign());
    } catch (GeneralSecurityException e) {
      throw new JOSEException("cannot sign", e);
    }
  }

  @Override
  public boolean verify(JWSHeader header, byte[] content, Base64URL signature)
      throws JOSEException {
    try {
      Signature expected = Signature.getInstance(KEY_ALGORITHM);
      expected.initVerify((PublicKey) key);
      expected.update(content);
      return expected.verify(signature.decode());
    } catch (GeneralSecurityException e) {
      throw new JOSEException("cannot verify", e);
    }
  }
}
