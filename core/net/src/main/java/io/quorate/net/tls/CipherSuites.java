package io.quorate.net.tls;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The supported cipher suites by their IANA names, in order of preference: those that Go considers
/// secure.
public final class CipherSuites {
  /// The suites of TLS 1.3. They are always enabled with it.
  private static final List<String> TLS_1_3 =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  private static final List<String> TLS_1_2 =
      List.of(
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
          "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
          "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
          "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA");

  /// Former names of two suites in Go.
  private static final Map<String, String> FORMER_NAMES =
      Map.of(
          "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305", "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305",
              "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256");

  private CipherSuites() {}

  /// All current names.
  public static List<String> names() {
    return Stream.concat(TLS_1_3.stream(), TLS_1_2.stream()).toList();
  }

  /// Whether [TlsOptions] accepts this name.
  public static boolean isKnown(String name) {
    return FORMER_NAMES.containsKey(name) || TLS_1_3.contains(name) || TLS_1_2.contains(name);
  }

  /// The suites for a user's choice, in its order. All suites if the choice is empty.
  static List<String> of(List<String> chosen) {
    if (chosen.isEmpty()) {
      return names();
    }
    Stream<String> ofTls12 =
        chosen.stream()
            .map(name -> FORMER_NAMES.getOrDefault(name, name))
            .filter(TLS_1_2::contains);
    return Stream.concat(TLS_1_3.stream(), ofTls12).toList();
  }
}
