package io.quorate.server.call;

import io.grpc.Metadata;
import io.quorate.server.call.auth.Credentials;
import io.quorate.server.keyspace.request.ReadOptions;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The metadata of one call: what its client says beside the messages, and what it is told. Every
/// etcd client can send and receive these entries.
///
/// The headers of a stream's answers name its group, and its history if the client asks for that
/// ([StreamGroup]). [ReadMetadata] has the entries of reads and sessions.
public final class CallMetadata {
  private static final Metadata.Key<String> KEYSPACE = key(KeyspaceSelector.NAME);
  private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
  static final Metadata.Key<String> GROUP = key("quorate-keyspace-group");

  /// Without a number, it asks for the entry in the answer.
  static final Metadata.Key<String> HISTORY = key("quorate-keyspace-history");

  private static final Metadata.Key<String> TOKEN = key("token");
  private static final Metadata.Key<String> HAS_LEADER = key("hasleader");
  private static final String BEARER = "Bearer ";
  private static final String ASKS = "name";

  private final @Nullable String keyspace;
  private final @Nullable String token;
  private final boolean requiresLeader;
  private final @Nullable ReadMetadata read;
  private final StreamGroup stream;
  private volatile long servingGroup;
  private volatile long servingHistory;

  public CallMetadata(ApiMethod<?, ?> method, Metadata headers) throws InvalidMetadataException {
    this.keyspace = headers.get(KEYSPACE);
    String given = headers.get(TOKEN);
    this.token = given != null ? given : headers.get(AUTHORIZATION);
    this.requiresLeader = "true".equals(headers.get(HAS_LEADER));
    this.read = ReadMetadata.appliesTo(method, headers) ? new ReadMetadata(headers) : null;
    boolean namesGroup =
        method.handler() instanceof Handler.Streaming<?, ?>
            && (keyspace != null || headers.containsKey(HISTORY));
    this.stream = namesGroup ? streamGroup(headers) : StreamGroup.NONE;
  }

  static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  private StreamGroup streamGroup(Metadata headers) throws InvalidMetadataException {
    return new StreamGroup(
        number(GROUP, headers).orElse(0),
        number -> servingGroup = number,
        ASKS.equals(headers.get(HISTORY)) ? OptionalLong.of(0) : number(HISTORY, headers),
        number -> servingHistory = number);
  }

  private static OptionalLong number(Metadata.Key<String> key, Metadata headers)
      throws InvalidMetadataException {
    String text = headers.get(key);
    try {
      return text == null ? OptionalLong.empty() : OptionalLong.of(Long.parseUnsignedLong(text));
    } catch (NumberFormatException _) {
      throw new InvalidMetadataException(
          key, String.valueOf(text), "a number from an earlier answer");
    }
  }

  /// The keyspace that the client names.
  public Optional<String> keyspace() {
    return Optional.ofNullable(keyspace);
  }

  Optional<Credentials> token() {
    return Optional.ofNullable(token)
        .map(text ->
            new Credentials.Token(
                text.startsWith(BEARER) ? text.substring(BEARER.length()) : text));
  }

  boolean requiresLeader() {
    return requiresLeader;
  }

  ReadOptions read() {
    return read == null ? ReadOptions.NONE : read.options();
  }

  StreamGroup stream() {
    return stream;
  }

  /// Adds the entries that go with the first answer.
  public void addHeaders(Metadata headers) {
    putUnlessZero(GROUP, servingGroup, headers);
    putUnlessZero(HISTORY, servingHistory, headers);
  }

  /// Adds the entries that follow the last answer.
  public void addTrailers(Metadata trailers) {
    if (read != null) {
      read.addTo(trailers);
    }
  }

  private static void putUnlessZero(Metadata.Key<String> key, long number, Metadata entries) {
    if (number != 0) {
      entries.put(key, Long.toUnsignedString(number));
    }
  }
}
