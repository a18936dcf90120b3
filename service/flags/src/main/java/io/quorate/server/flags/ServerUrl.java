package io.quorate.server.flags;

/// An address of a server in etcd's flags: an [HttpUrl], or a [UnixUrl] for clients on the same
/// machine.
public sealed interface ServerUrl permits HttpUrl, UnixUrl {
  boolean tls();

  /// The host for which a certificate must be valid.
  String host();

  /// The same address without TLS.
  ServerUrl withoutTls();

  /// Parses an address of either kind.
  ///
  /// @param source name of the flag, for error messages
  /// @throws FlagException if the address is invalid
  static ServerUrl parse(String text, String source) {
    return UnixUrl.isUnix(text) ? UnixUrl.parse(text, source) : HttpUrl.parse(text, source);
  }
}
