package io.quorate.net.tls;

import java.math.BigInteger;
import java.net.Socket;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// Checks the certificate of the other side. The message for a rejected certificate names it.
///
/// Chains ([Authorities]) and host names ([AlternativeNames]) are checked as in Go, which ignores
/// common names.
final class CertificateCheck extends X509ExtendedTrustManager {
  private static final int SUBJECT_CHARS_MAX = 100;

  private final X509TrustManager authorities;
  private final Set<BigInteger> revoked;
  private final AllowedNames allowed;

  CertificateCheck(X509TrustManager authorities, Set<BigInteger> revoked, AllowedNames allowed) {
    this.authorities = authorities;
    this.revoked = Set.copyOf(revoked);
    this.allowed = allowed;
  }

  /// The check of a certificate chain.
  @FunctionalInterface
  private interface Judgement {
    void pass() throws CertificateException;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain, () -> authorities.checkClientTrusted(chain, authType));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkServer(chain, authType, engine.getPeerHost());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    if (!(socket instanceof SSLSocket secured)) {
      throw new IllegalArgumentException("not a connection with TLS: " + socket);
    }
    checkServer(chain, authType, secured.getHandshakeSession().getPeerHost());
  }

  private void checkServer(X509Certificate[] chain, String authType, @Nullable String host)
      throws CertificateException {
    check(chain, () -> authorities.checkServerTrusted(chain, authType));
    AlternativeNames names = AlternativeNames.of(chain[0]);
    if (host == null || !names.include(host)) {
      throw refused(chain[0], "is valid for %s, not for %s".formatted(names, host));
    }
  }

  private void check(X509Certificate[] chain, Judgement judgement) throws CertificateException {
    requireNow(chain[0], "the certificate " + describe(chain[0]));
    try {
      judgement.pass();
    } catch (CertificateException e) {
      throw refused(chain[0], reason(e));
    }
    for (X509Certificate certificate : chain) {
      if (revoked.contains(certificate.getSerialNumber())) {
        throw refused(certificate, "was revoked");
      }
    }
    Optional<String> complaint = allowed.complaint(chain[0]);
    if (complaint.isPresent()) {
      throw refused(chain[0], "is not allowed: " + complaint.get());
    }
  }

  /// @param name what the message calls the certificate
  static void requireNow(X509Certificate certificate, String name) throws CertificateException {
    try {
      certificate.checkValidity();
    } catch (CertificateExpiredException e) {
      throw new CertificateExpiredException(
          name + " expired at " + certificate.getNotAfter().toInstant() + clock());
    } catch (CertificateNotYetValidException e) {
      throw new CertificateNotYetValidException(
          name + " is not valid before " + certificate.getNotBefore().toInstant() + clock());
    }
  }

  /// A clock that is off is a common cause.
  private static String clock() {
    return ", and the clock here says " + Instant.now().truncatedTo(ChronoUnit.SECONDS);
  }

  /// The root cause of a failed check.
  private static String reason(CertificateException e) {
    Throwable cause = e;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause instanceof CertPathBuilderException
        ? "was not signed by a trusted authority"
        : "is not trusted: " + cause.getMessage();
  }

  private static CertificateException refused(X509Certificate certificate, String why) {
    return new CertificateException("the certificate %s %s".formatted(describe(certificate), why));
  }

  /// Subject and serial number. The subject is untrusted text.
  static String describe(X509Certificate certificate) {
    String subject = certificate.getSubjectX500Principal().getName();
    String shown =
        subject.length() > SUBJECT_CHARS_MAX
            ? subject.substring(0, SUBJECT_CHARS_MAX) + "..."
            : subject;
    return "%s (serial %x)".formatted(shown, certificate.getSerialNumber());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket) {
    throw new UnsupportedOperationException("only engines accept connections");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType) {
    throw new UnsupportedOperationException("the host of the other side is needed");
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType) {
    throw new UnsupportedOperationException("the host of the other side is needed");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.getAcceptedIssuers();
  }
}
