package io.quorate.server.flags;

import io.quorate.net.tls.KeyPairFiles;
import io.quorate.net.tls.TlsOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// TLS settings for clients and for peers.
///
/// The addresses decide where TLS is used. As in etcd, the settings have no effect if all addresses
/// are `http`. Where etcd would silently ignore a security flag, the server refuses to start.
///
/// @param warnings messages about settings that are probably not intended
public record Security(Side clients, Side peers, List<String> warnings) {

  /// The settings for connections of clients, or for those of peers.
  ///
  /// @param selfSigned the certificate to create before the files of `tls` are loaded, if the user
  ///   has not provided one
  public record Side(TlsOptions tls, Optional<SelfSigned> selfSigned) {}

  /// A self-signed certificate that the server creates.
  public record SelfSigned(Path folder, List<String> hosts, int years) {
    public SelfSigned {
      hosts = List.copyOf(hosts);
    }

    KeyPairFiles files() {
      return new KeyPairFiles(folder.resolve("cert.pem"), folder.resolve("key.pem"));
    }
  }

  public Security {
    warnings = List.copyOf(warnings);
  }

  static Security from(ServerFlags flags, Addresses addresses, Path dataFolder) {
    return new SecurityFlags(flags, dataFolder).read(addresses);
  }
}
