package io.quorate.transaction;

import static org.apiguardian.api.API.Status.STABLE;

import java.time.Duration;
import org.apiguardian.api.API;

/// Limits and timeouts of transactions.
///
/// @param voteTimeout how long a coordinator waits for votes
/// @param retry after which it repeats a request without an answer
/// @param inDoubtAfter how long a transaction may be prepared before recovery begins
/// @param answerWithin after which a client is told that the outcome is unknown, or, if the
///   transaction could not begin, that it is aborted
/// @param participantsMax keyspaces of one transaction
/// @param opsMax ranges read, and keys written, in one keyspace
/// @param bytesMax the largest part of a transaction in one keyspace
/// @param openMax transactions that a coordinator has open at once
/// @param epochLength transactions after which a coordinator takes the next epoch, so that the
///   decision log can remove the earlier ones
@API(status = STABLE)
public record TransactionOptions(
    Duration voteTimeout,
    Duration retry,
    Duration inDoubtAfter,
    Duration answerWithin,
    int participantsMax,
    int opsMax,
    int bytesMax,
    int openMax,
    long epochLength) {
  public static final TransactionOptions DEFAULT =
      new TransactionOptions(
          Duration.ofSeconds(2),
          Duration.ofMillis(500),
          Duration.ofSeconds(2),
          Duration.ofSeconds(7),
          16,
          128,
          3 * 512 * 1024,
          10_000,
          10_000);

  public TransactionOptions {
    if (voteTimeout.compareTo(Duration.ZERO) <= 0
        || retry.compareTo(Duration.ZERO) <= 0
        || inDoubtAfter.compareTo(Duration.ZERO) <= 0
        || answerWithin.compareTo(Duration.ZERO) <= 0) {
      throw new IllegalArgumentException(
          "times must be positive: %s, %s, %s, %s"
              .formatted(voteTimeout, retry, inDoubtAfter, answerWithin));
    }
    if (participantsMax < 1 || opsMax < 1 || bytesMax < 1 || openMax < 1 || epochLength < 1) {
      throw new IllegalArgumentException(
          "bounds must be positive: %d, %d, %d, %d, %d"
              .formatted(participantsMax, opsMax, bytesMax, openMax, epochLength));
    }
  }

  /// With another timeout for votes, and `retry` and `inDoubtAfter` in proportion.
  public TransactionOptions withVoteTimeout(Duration time) {
    return new TransactionOptions(
        time,
        time.dividedBy(4),
        time,
        answerWithin,
        participantsMax,
        opsMax,
        bytesMax,
        openMax,
        epochLength);
  }

  /// @deprecated use [#withVoteTimeout]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public TransactionOptions withPatience(Duration time) {
    return withVoteTimeout(time);
  }

  /// @deprecated use [#voteTimeout]
  @Deprecated
  public Duration patience() {
    return voteTimeout;
  }

  public TransactionOptions withEpochLength(long transactions) {
    return new TransactionOptions(
        voteTimeout,
        retry,
        inDoubtAfter,
        answerWithin,
        participantsMax,
        opsMax,
        bytesMax,
        openMax,
        transactions);
  }

  /// With other limits for one transaction.
  public TransactionOptions withSizes(int participants, int ops, int bytes) {
    return new TransactionOptions(
        voteTimeout,
        retry,
        inDoubtAfter,
        answerWithin,
        participants,
        ops,
        bytes,
        openMax,
        epochLength);
  }
}
