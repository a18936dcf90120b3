package io.quorate.net.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks that the certificate of a dialer is valid for the address from which it connects, and for
/// the node that it claims to be. Like etcd, it resolves names in both directions, and accepts
/// certificates without host names.
public final class CertificateOrigin {
  private CertificateOrigin() {}

  /// The reason for rejecting the certificate. Empty if it is accepted. May block to resolve names.
  public static Optional<String> complaint(X509Certificate certificate, InetAddress remote) {
    AlternativeNames names = AlternativeNames.of(certificate);
    if (names.isEmpty()
        || names.addresses().contains(remote)
        || names.dnsNames().stream().anyMatch(name -> resolvesTo(name, remote))
        || names.include(remote.getCanonicalHostName())) {
      return Optional.empty();
    }
    return Optional.of(
        "the certificate %s is valid for %s, not for %s"
            .formatted(CertificateCheck.describe(certificate), names, remote.getHostAddress()));
  }

  /// Checks that a certificate is valid for one of the hosts at which its node is dialed, so that
  /// one node cannot use its certificate to act as another one. Returns the reason for rejecting
  /// it. May block to resolve names.
  public static Optional<String> complaint(X509Certificate certificate, List<String> hosts) {
    AlternativeNames names = AlternativeNames.of(certificate);
    if (names.isEmpty()
        || hosts.stream().anyMatch(names::include)
        || hosts.stream()
            .flatMap(CertificateOrigin::addresses)
            .anyMatch(address -> complaint(certificate, address).isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(
        "the certificate %s is valid for %s, not for %s, where this node is reached"
            .formatted(CertificateCheck.describe(certificate), names, hosts));
  }

  private static Stream<InetAddress> addresses(String host) {
    try {
      return Arrays.stream(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      return Stream.empty();
    }
  }

  private static boolean resolvesTo(String name, InetAddress remote) {
    try {
      return !name.startsWith("*")
          && Arrays.asList(InetAddress.getAllByName(name)).contains(remote);
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
