package io.quorate.server.flags;

import io.quorate.net.tls.CipherSuites;
import io.quorate.net.tls.KeyStoreFile;
import io.quorate.net.tls.KeyStores;
import io.quorate.net.tls.TlsOptions;
import io.quorate.net.tls.TlsVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// The settings `ssl.*` of a `zoo.cfg`. They apply only to the TLS port for ZooKeeper's clients.
///
/// @param cipherSuites empty if the file does not choose any
public record ZooKeeperTls(KeyStores stores, List<String> cipherSuites, boolean requiresTls13) {
  /// Ignoring one of these would admit clients that ZooKeeper refuses.
  private static final List<String> UNSUPPORTED_CHECKS =
      List.of("ssl.crl", "ssl.ocsp", "ssl.clientHostnameVerification");

  public ZooKeeperTls {
    cipherSuites = List.copyOf(cipherSuites);
  }

  /// Empty if the port uses the certificate of the client port.
  static Optional<ZooKeeperTls> of(ServerFlags flags) {
    return flags.zooCfg().flatMap(ZooCfg::tls);
  }

  /// Empty if the file names no key store.
  ///
  /// @throws FlagException if the port would be less secure than the file demands
  static Optional<ZooKeeperTls> read(
      Path file, Function<String, Optional<String>> settings, Consumer<String> warnings) {
    Reader reader = new Reader(file, settings, warnings);
    return reader.store("ssl.keyStore").map(reader::tls);
  }

  /// The options of the client port, with the protocols and cipher suites of the file.
  public TlsOptions appliedTo(TlsOptions clients) {
    return new TlsOptions(
        clients.own(),
        clients.dialing(),
        clients.authorities(),
        clients.trust(),
        clients.revoked(),
        clients.allowed(),
        clients.origin(),
        clients.cipherSuites().isEmpty() ? cipherSuites : clients.cipherSuites(),
        requiresTls13 ? TlsVersion.TLS_1_3 : clients.oldest(),
        requiresTls13 ? TlsVersion.TLS_1_3 : clients.newest(),
        List.of());
  }

  private record Reader(
      Path file, Function<String, Optional<String>> settings, Consumer<String> warnings) {
    ZooKeeperTls tls(KeyStoreFile own) {
      for (String key : UNSUPPORTED_CHECKS) {
        if (settings.apply(key).filter(Boolean::parseBoolean).isPresent()) {
          throw unsupported(key);
        }
      }
      if (!settings.apply("ssl.authProvider").orElse("x509").equals("x509")) {
        throw unsupported("ssl.authProvider");
      }
      List<String> protocols = list("ssl.enabledProtocols");
      return new ZooKeeperTls(
          stores(own), suites(), protocols.contains("TLSv1.3") && !protocols.contains("TLSv1.2"));
    }

    private FlagException unsupported(String key) {
      return new FlagException(
          "%s in %s is not supported: remove it to admit clients without this check"
              .formatted(key, file));
    }

    private KeyStores stores(KeyStoreFile own) {
      String clientAuth = settings.apply("ssl.clientAuth").orElse("need");
      Optional<KeyStoreFile> trusted = store("ssl.trustStore");
      return switch (clientAuth.toLowerCase(Locale.ROOT)) {
        case "none" -> new KeyStores(own, Optional.empty(), false);
        case "want" -> new KeyStores(own, trusted, true);
        case "need" -> {
          if (trusted.isEmpty()) {
            throw new FlagException(
                "%s requires client certificates: add ssl.trustStore.location, or ssl.clientAuth=none"
                    .formatted(file));
          }
          yield new KeyStores(own, trusted, false);
        }
        default ->
            throw new FlagException(
                "invalid value %s for ssl.clientAuth in %s: use need, want or none"
                    .formatted(FlagParser.quote(clientAuth), file));
      };
    }

    private List<String> suites() {
      List<String> wanted = list("ssl.ciphersuites");
      List<String> known = wanted.stream().filter(CipherSuites::isKnown).toList();
      if (known.isEmpty() && !wanted.isEmpty()) {
        throw new FlagException(
            "ssl.ciphersuites in %s has no supported suite: add one of %s"
                .formatted(file, String.join(", ", CipherSuites.names())));
      }
      if (known.size() < wanted.size()) {
        warnings.accept(
            "of ssl.ciphersuites in %s, only these are supported: %s"
                .formatted(file, String.join(", ", known)));
      }
      return known;
    }

    private List<String> list(String key) {
      return FlagType.ListValue.split(settings.apply(key).orElse(""));
    }

    Optional<KeyStoreFile> store(String prefix) {
      var _ = settings.apply(prefix + ".type"); // the content shows it
      return path(prefix + ".location")
          .map(location -> new KeyStoreFile(location, password(prefix)));
    }

    private String password(String prefix) {
      Optional<Path> secret = path(prefix + ".passwordPath");
      if (secret.isEmpty()) {
        return settings.apply(prefix + ".password").orElse("");
      }
      try {
        return Files.readString(secret.get()).lines().findFirst().orElse("");
      } catch (IOException e) {
        throw new FlagException(
            "cannot use %s.passwordPath in %s: %s"
                .formatted(prefix, file, Reason.of(secret.get(), e)));
      }
    }

    private Optional<Path> path(String key) {
      return settings.apply(key).map(name -> LogOptions.path(name, key + " in " + file));
    }
  }
}
