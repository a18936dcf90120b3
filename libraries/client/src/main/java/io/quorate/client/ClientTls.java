package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.net.tls.KeyPairFiles;
import io.quorate.net.tls.Tls;
import io.quorate.net.tls.TlsFileException;
import io.quorate.net.tls.TlsOptions;
import io.quorate.net.tls.TlsOptions.Trust;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;

/// TLS of clients.
@API(status = STABLE)
public final class ClientTls {
  private static final List<String> PROTOCOLS = List.of("h2");

  /// Presents no certificate, and trusts the authorities that Java trusts.
  static final Tls BY_JAVA = byJava();

  private ClientTls() {}

  /// Reads files.
  ///
  /// @param authorities the file of trusted authorities; if absent, those that Java trusts
  /// @param own the client's certificate, if it has one
  /// @param trust whether the certificates of nodes are verified
  /// @throws TlsFileException if a file cannot be used
  public static Tls load(Optional<Path> authorities, Optional<KeyPairFiles> own, Trust trust)
      throws TlsFileException {
    TlsOptions none = TlsOptions.NONE;
    return Tls.load(
        "servers",
        new TlsOptions(
            Optional.empty(),
            own,
            authorities,
            trust,
            none.revoked(),
            none.allowed(),
            none.origin(),
            none.cipherSuites(),
            none.oldest(),
            none.newest(),
            PROTOCOLS));
  }

  private static Tls byJava() {
    try {
      return load(Optional.empty(), Optional.empty(), Trust.VERIFIED);
    } catch (TlsFileException e) {
      throw new IllegalStateException("there are no files to read", e);
    }
  }
}
