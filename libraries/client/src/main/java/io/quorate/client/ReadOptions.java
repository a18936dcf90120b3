package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import java.time.Duration;
import java.util.Optional;
import org.apiguardian.api.API;

/// How to read a range, and what to return of it.
///
/// Only Quorate respects `maxStaleness` and `minRevision`. etcd ignores them.
///
/// @param revision the keyspace's revision to read; 0 for the latest
/// @param limit the largest number of keys to return; 0 for no limit
/// @param maxStaleness the read sees every write that was acknowledged longer ago than this, at
///   most a day. It needs a majority only if the node's state is older
/// @param minRevision the node waits until it has this revision; 0 for any
@API(status = STABLE)
public record ReadOptions(
    ReadLevel level,
    long revision,
    long limit,
    Content content,
    Optional<Duration> maxStaleness,
    long minRevision) {
  /// The latest keys and values of a linearizable read.
  public static final ReadOptions DEFAULT =
      new ReadOptions(ReadLevel.LINEARIZABLE, 0, 0, Content.KEYS_AND_VALUES);

  private static final Duration STALENESS_MAX = Duration.ofDays(1);

  /// What the answer contains.
  public enum Content {
    KEYS_AND_VALUES,
    /// Values are empty.
    KEYS,
    /// [Found#count] only.
    COUNT
  }

  /// @throws IllegalArgumentException if a number is negative, or the staleness out of range
  public ReadOptions {
    if (revision < 0 || limit < 0 || minRevision < 0) {
      throw new IllegalArgumentException(
          "revision %d, limit %d or minRevision %d is negative"
              .formatted(revision, limit, minRevision));
    }
    if (maxStaleness
        .filter(bound -> bound.isNegative() || bound.compareTo(STALENESS_MAX) > 0)
        .isPresent()) {
      throw new IllegalArgumentException(
          "maxStaleness must be from 0 to a day, not " + maxStaleness.get());
    }
  }

  /// Options without `maxStaleness` and `minRevision`.
  ///
  /// @throws IllegalArgumentException if a number is negative
  public ReadOptions(ReadLevel level, long revision, long limit, Content content) {
    this(level, revision, limit, content, Optional.empty(), 0);
  }

  public ReadOptions withLevel(ReadLevel other) {
    return new ReadOptions(other, revision, limit, content, maxStaleness, minRevision);
  }

  public ReadOptions atRevision(long other) {
    return new ReadOptions(level, other, limit, content, maxStaleness, minRevision);
  }

  public ReadOptions withLimit(long other) {
    return new ReadOptions(level, revision, other, content, maxStaleness, minRevision);
  }

  public ReadOptions withContent(Content other) {
    return new ReadOptions(level, revision, limit, other, maxStaleness, minRevision);
  }

  public ReadOptions withMaxStaleness(Duration other) {
    return new ReadOptions(level, revision, limit, content, Optional.of(other), minRevision);
  }

  public ReadOptions withMinRevision(long other) {
    return new ReadOptions(level, revision, limit, content, maxStaleness, other);
  }
}
