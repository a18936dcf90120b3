package io.quorate.client;

import io.grpc.Metadata;

/// The metadata of reads and sessions, which only Quorate understands.
final class ReadHeaders {
  static final Metadata.Key<String> SESSION = key("quorate-session");
  private static final Metadata.Key<String> LEVEL = key("quorate-consistency");
  private static final Metadata.Key<String> MIN_REVISION = key("quorate-min-revision");
  private static final Metadata.Key<String> MAX_STALENESS = key("quorate-max-staleness-ms");

  private ReadHeaders() {}

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  static Metadata of(ReadOptions options) {
    Metadata headers = new Metadata();
    if (options.level().isOfSession()) {
      headers.put(LEVEL, options.level().word());
    }
    if (options.minRevision() > 0) {
      headers.put(MIN_REVISION, Long.toString(options.minRevision()));
    }
    options
        .maxStaleness()
        .ifPresent(bound -> headers.put(MAX_STALENESS, Long.toString(bound.toMillis())));
    return headers;
  }

  /// @param revision what a read must see besides the token, if its level depends on the session
  static void addSession(Metadata headers, String token, long revision) {
    headers.put(SESSION, token);
    if (headers.containsKey(LEVEL)) {
      String least = headers.get(MIN_REVISION);
      headers.discardAll(MIN_REVISION);
      long higher = Math.max(revision, least == null ? 0 : Long.parseLong(least));
      headers.put(MIN_REVISION, Long.toString(higher));
    }
  }
}
