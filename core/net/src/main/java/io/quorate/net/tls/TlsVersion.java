package io.quorate.net.tls;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// The supported versions of TLS.
@API(status = STABLE)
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
