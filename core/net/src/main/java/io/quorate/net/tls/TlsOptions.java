package io.quorate.net.tls;

import static org.apiguardian.api.API.Status.STABLE;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;

/// The TLS configuration of one port of a node, and of the connections that belong to it.
///
/// @param own the certificate for accepted connections; required to accept any
/// @param dialing the certificate for dialed connections; if absent, [#own]
/// @param authorities the trusted authorities. If present, each dialer needs a certificate signed
///   by one of them, as in etcd. If absent, dialers need none, and acceptors need one of an
///   authority that Java trusts
/// @param trust whether the certificate of an acceptor is verified
/// @param revoked rejected serial numbers, for all authorities, as in etcd
/// @param allowed further requirements for the certificates of both sides
/// @param origin whether the certificate of a dialer must be valid for its address
/// @param cipherSuites names from [CipherSuites] in order of preference; empty for all
/// @param oldest the oldest version to use
/// @param newest the newest version to use, not older than `oldest`
/// @param applicationProtocols offered by ALPN on accepted connections, in order of preference;
///   empty for none
@API(status = STABLE)
public record TlsOptions(
    Optional<KeyPairFiles> own,
    Optional<KeyPairFiles> dialing,
    Optional<Path> authorities,
    Trust trust,
    Optional<Path> revoked,
    AllowedNames allowed,
    Origin origin,
    List<String> cipherSuites,
    TlsVersion oldest,
    TlsVersion newest,
    List<String> applicationProtocols) {

  /// How the certificate of an acceptor is verified.
  public enum Trust {
    /// It must be signed by a trusted authority and valid for the dialed host.
    VERIFIED,

    /// Any certificate is accepted. This protects against eavesdropping, but not against an
    /// attacker who can redirect connections.
    ANYBODY
  }

  /// The addresses from which dialers may connect.
  public enum Origin {
    /// Only from hosts for which their certificate is valid, if it names any.
    CERTIFIED,

    ANYWHERE
  }

  /// Accepts no connections, and dials with Java's default authorities.
  public static final TlsOptions NONE =
      new TlsOptions(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Trust.VERIFIED,
          Optional.empty(),
          AllowedNames.any(),
          Origin.CERTIFIED,
          List.of(),
          TlsVersion.TLS_1_2,
          TlsVersion.TLS_1_3,
          List.of());

  public TlsOptions {
    cipherSuites = List.copyOf(cipherSuites);
    applicationProtocols = List.copyOf(applicationProtocols);
    if (oldest.compareTo(newest) > 0) {
      throw new IllegalArgumentException("oldest is %s, newest %s".formatted(oldest, newest));
    }
    for (String name : cipherSuites) {
      if (!CipherSuites.isKnown(name)) {
        throw new IllegalArgumentException("no cipher suite is called " + name);
      }
    }
  }

  /// A copy with other application protocols.
  public TlsOptions offering(List<String> protocols) {
    return new TlsOptions(
        own,
        dialing,
        authorities,
        trust,
        revoked,
        allowed,
        origin,
        cipherSuites,
        oldest,
        newest,
        protocols);
  }
}
