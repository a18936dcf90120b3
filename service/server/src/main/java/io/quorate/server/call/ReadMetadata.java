package io.quorate.server.call;

import static io.quorate.server.call.CallMetadata.GROUP;
import static io.quorate.server.call.CallMetadata.HISTORY;
import static io.quorate.server.call.CallMetadata.key;

import io.grpc.Metadata;
import io.quorate.kv.session.SessionLevel;
import io.quorate.runtime.Staleness;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.keyspace.request.ReadOptions;
import io.quorate.server.keyspace.request.SessionOptions;
import io.quorate.server.keyspace.request.SessionToken;
import io.quorate.server.keyspace.request.SessionToken.MalformedTokenException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Transfers [ReadOptions] in gRPC metadata, which every etcd client can send and receive. The
/// headers of a read may contain the largest allowed staleness and a minimum revision. The trailers
/// of a read that is not linearizable contain its possible staleness. They also contain the group
/// number of the keyspace, unless it is as old as the cluster. A transaction also asks for the
/// history of the keyspace, with the same entry in the headers.
///
/// A session sends its consistency level and its token with each read and write, and receives the
/// next token in the trailers.
final class ReadMetadata {
  private static final Metadata.Key<String> MAX_STALENESS = key("quorate-max-staleness-ms");
  private static final Metadata.Key<String> MIN_REVISION = key("quorate-min-revision");
  private static final Metadata.Key<String> LEVEL = key("quorate-consistency");
  private static final Metadata.Key<String> SESSION = key("quorate-session");
  private static final Metadata.Key<String> LAG_ENTRIES = key("quorate-lag-entries");
  private static final Metadata.Key<String> LEADER_HEARD = key("quorate-leader-heard-ms");
  private static final Metadata.Key<String> CONFIRMED = key("quorate-confirmed-ms");

  /// The token of the first request of a session.
  private static final String NEW_SESSION = "new";

  private static final long STALENESS_MILLIS_MAX = Duration.ofDays(1).toMillis();

  private final ReplyTrailers results = new ReplyTrailers();
  private final ReadOptions options;

  ReadMetadata(Metadata headers) throws InvalidMetadataException {
    this.options = options(headers, results);
  }

  /// Txns that write ignore the options of reads.
  static boolean appliesTo(ApiMethod<?, ?> method, Metadata headers) {
    return method.has(Handler.Trait.READ_OPTIONS)
        || (method.has(Handler.Trait.SESSION_OPTIONS) && headers.containsKey(SESSION));
  }

  ReadOptions options() {
    return options;
  }

  void addTo(Metadata trailers) {
    results.addTo(trailers);
  }

  private static ReadOptions options(Metadata headers, ReplyTrailers results)
      throws InvalidMetadataException {
    OptionalLong millis = number(headers, MAX_STALENESS, STALENESS_MILLIS_MAX);
    return new ReadOptions(
        millis.isPresent() ? Optional.of(Duration.ofMillis(millis.getAsLong())) : Optional.empty(),
        number(headers, MIN_REVISION, Long.MAX_VALUE).orElse(0),
        session(headers, results),
        results::staleness,
        results::group,
        headers.containsKey(HISTORY) ? Optional.of(results::history) : Optional.empty());
  }

  private static Optional<SessionOptions> session(Metadata headers, ReplyTrailers results)
      throws InvalidMetadataException {
    String text = headers.get(SESSION);
    Optional<SessionLevel> level = level(headers);
    if (text == null) {
      if (level.isPresent()) {
        throw new InvalidMetadataException(
            "quorate: %s needs %s, with the value '%s' in the first request of a session"
                .formatted(LEVEL.name(), SESSION.name(), NEW_SESSION));
      }
      return Optional.empty();
    }
    try {
      Optional<SessionToken> token =
          text.equals(NEW_SESSION) ? Optional.empty() : Optional.of(SessionToken.of(text));
      return Optional.of(new SessionOptions(level, token, results::session));
    } catch (MalformedTokenException _) {
      throw new InvalidMetadataException(
          SESSION, text, "'%s' or the trailer of an earlier answer".formatted(NEW_SESSION));
    }
  }

  private static Optional<SessionLevel> level(Metadata headers) throws InvalidMetadataException {
    String word = headers.get(LEVEL);
    if (word == null) {
      return Optional.empty();
    }
    Optional<SessionLevel> level = SessionLevel.of(word);
    if (level.isEmpty()) {
      throw new InvalidMetadataException(LEVEL, word, "one of " + SessionLevel.words());
    }
    return level;
  }

  private static OptionalLong number(Metadata headers, Metadata.Key<String> key, long most)
      throws InvalidMetadataException {
    String text = headers.get(key);
    if (text == null) {
      return OptionalLong.empty();
    }
    try {
      long number = Long.parseLong(text);
      if (number >= 0 && number <= most) {
        return OptionalLong.of(number);
      }
    } catch (NumberFormatException _) {
      // reported below
    }
    throw new InvalidMetadataException(key, text, "a whole number from 0 to " + most);
  }

  /// Collects results of a service until the call ends, possibly on another thread.
  private static final class ReplyTrailers {
    private volatile @Nullable Staleness staleness;
    private volatile long group;
    private volatile long history;
    private volatile @Nullable SessionToken session;

    void staleness(Staleness known) {
      staleness = known;
    }

    void group(long number) {
      group = number;
    }

    void history(long id) {
      history = id;
    }

    void session(SessionToken next) {
      session = next;
    }

    void addTo(Metadata trailers) {
      SessionToken next = session;
      if (next != null) {
        trailers.put(SESSION, next.text());
      }
      if (!Catalogue.isInitial(group)) {
        trailers.put(GROUP, Long.toUnsignedString(group));
      }
      if (history != 0) {
        trailers.put(HISTORY, Long.toString(history));
      }
      Staleness known = staleness;
      if (known != null) {
        trailers.put(LAG_ENTRIES, Long.toString(known.lagEntries()));
        known.leaderHeard().ifPresent(age -> trailers.put(LEADER_HEARD, millis(age)));
        known.confirmed().ifPresent(age -> trailers.put(CONFIRMED, millis(age)));
      }
    }

    /// In whole milliseconds, rounded up so that the reported age is never too low.
    private static String millis(Duration age) {
      return Long.toString(age.plusNanos(999_999).toMillis());
    }
  }
}
