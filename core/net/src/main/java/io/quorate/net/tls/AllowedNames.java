package io.quorate.net.tls;

import static org.apiguardian.api.API.Status.STABLE;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import org.apiguardian.api.API;

/// Which certificates are accepted among those that a trusted authority signed.
@API(status = STABLE)
public sealed interface AllowedNames {
  /// The reason for rejecting this certificate. Empty if it is accepted.
  Optional<String> complaint(X509Certificate certificate);

  /// Accepts all certificates.
  static AllowedNames any() {
    return new Any();
  }

  record Any() implements AllowedNames {
    @Override
    public Optional<String> complaint(X509Certificate certificate) {
      return Optional.empty();
    }
  }

  /// Accepts certificates with one of these common names.
  record CommonNames(List<String> names) implements AllowedNames {
    public CommonNames {
      names = List.copyOf(names);
    }

    @Override
    public Optional<String> complaint(X509Certificate certificate) {
      return commonName(certificate).filter(names::contains).isPresent()
          ? Optional.empty()
          : Optional.of("its common name is not one of " + names);
    }

    /// The common name in a certificate.
    public static Optional<String> commonName(X509Certificate certificate) {
      try {
        // The parts go from right to left, and the leftmost name counts.
        return new LdapName(certificate.getSubjectX500Principal().getName())
            .getRdns().stream()
                .filter(part -> part.getType().equalsIgnoreCase("CN"))
                .map(part -> part.getValue().toString())
                .reduce((right, left) -> left);
      } catch (InvalidNameException e) {
        return Optional.empty();
      }
    }
  }

  /// Accepts certificates that are valid for one of these host names or IP addresses.
  record HostNames(List<String> names) implements AllowedNames {
    public HostNames {
      names = List.copyOf(names);
    }

    @Override
    public Optional<String> complaint(X509Certificate certificate) {
      AlternativeNames own = AlternativeNames.of(certificate);
      return names.stream().anyMatch(own::include)
          ? Optional.empty()
          : Optional.of("it is valid for %s, which is none of %s".formatted(own, names));
    }
  }
}
