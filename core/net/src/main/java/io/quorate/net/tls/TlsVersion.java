package io.quorate.net.tls;

/// The supported versions of TLS.
public enum TlsVersion {
  TLS_1_2("TLSv1.2"),
  TLS_1_3("TLSv1.3");

  private final String protocol;

  TlsVersion(String protocol) {
    this.protocol = protocol;
  }

  /// Java's name of the version.
  String protocol() {
    return protocol;
  }
}
