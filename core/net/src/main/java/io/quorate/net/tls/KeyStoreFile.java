package io.quorate.net.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/// A key store or trust store in JKS, PKCS #12 or PEM. Its content shows the format.
///
/// The messages of the exceptions continue a sentence that begins with the name of the file.
public record KeyStoreFile(Path path, String password) {
  /// The first private key, with its certificates.
  TlsFiles.KeyPair keyPair(byte[] content) throws TlsFileException {
    if (isPem(content)) {
      return new TlsFiles.KeyPair(Pem.certificates(content), Pem.privateKey(content));
    }
    try {
      KeyStore store = open(content);
      for (String alias : Collections.list(store.aliases())) {
        if (store.getKey(alias, password.toCharArray()) instanceof PrivateKey key
            && store.getCertificate(alias) != null) {
          return new TlsFiles.KeyPair(
              Arrays.stream(store.getCertificateChain(alias))
                  .map(X509Certificate.class::cast)
                  .toList(),
              key);
        }
      }
    } catch (GeneralSecurityException | IOException e) {
      throw unreadable(e);
    }
    throw new TlsFileException("holds no private key with a certificate");
  }

  /// At least one, because a port without authorities admits every client.
  List<X509Certificate> certificates(byte[] content) throws TlsFileException {
    if (isPem(content)) {
      return Pem.certificates(content);
    }
    List<X509Certificate> certificates = new ArrayList<>();
    try {
      KeyStore store = open(content);
      for (String alias : Collections.list(store.aliases())) {
        if (store.getCertificate(alias) instanceof X509Certificate certificate) {
          certificates.add(certificate);
        }
      }
    } catch (GeneralSecurityException | IOException e) {
      throw unreadable(e);
    }
    if (certificates.isEmpty()) {
      throw new TlsFileException("holds no trusted certificate");
    }
    return certificates;
  }

  private static boolean isPem(byte[] content) {
    return new String(content, StandardCharsets.ISO_8859_1).contains("-----BEGIN ");
  }

  private KeyStore open(byte[] content) throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12"); // reads JKS, too
    store.load(new ByteArrayInputStream(content), password.toCharArray());
    return store;
  }

  private static TlsFileException unreadable(Exception e) {
    return new TlsFileException(
        e instanceof UnrecoverableKeyException || e.getCause() instanceof UnrecoverableKeyException
            ? "has another password than the given one"
            : "is not a key store in JKS, PKCS #12 or PEM");
  }

  /// Without the password.
  @Override
  public String toString() {
    return path.toString();
  }
}
