package io.quorate.archivelibraries;

import io.quorate.net.tls.Pem;
import io.quorate.net.tls.TlsFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// Trusts the authorities of a PEM file beside those of Java, because a private store may go with a
/// public service for credentials. The file is read for each handshake that needs it, so an
/// archiver follows a rotation. Java itself checks the name of the host.
final class CaBundle implements X509TrustManager {
  private final Path file;
  private final X509TrustManager ofJava = trusting(null);

  CaBundle(Path file) {
    this.file = file;
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    try {
      ofJava.checkServerTrusted(chain, authType);
    } catch (CertificateException _) {
      trusting(storeOf(read())).checkServerTrusted(chain, authType);
    }
  }

  private List<X509Certificate> read() throws CertificateException {
    try {
      return Pem.certificates(Files.readAllBytes(file));
    } catch (TlsFileException e) {
      throw new CertificateException("the CA bundle %s %s".formatted(file, e.getMessage()));
    } catch (IOException e) {
      throw new CertificateException("the CA bundle cannot be read: " + SdkFailure.text(e));
    }
  }

  private static KeyStore storeOf(List<X509Certificate> authorities) {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (X509Certificate authority : authorities) {
        store.setCertificateEntry("ca" + store.size(), authority);
      }
      return store;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("every Java platform has PKCS #12", e);
    }
  }

  private static X509TrustManager trusting(@Nullable KeyStore authorities) {
    try {
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(authorities);
      return (X509TrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Java's trust store cannot be used", e);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException("a CA bundle is for servers only");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return ofJava.getAcceptedIssuers();
  }
}
