package io.quorate.server.base.rpc;

import io.quorate.transaction.TransactionOptions;

/// Limits for the size of requests and answers.
///
/// @param txnOpsMax operations in one txn (`--max-txn-ops`)
/// @param requestBytesMax bytes of one request (`--max-request-bytes`)
/// @param clientBytesMax memory for all clients together
public record RequestLimits(int txnOpsMax, int requestBytesMax, long clientBytesMax) {
  /// Replicas store the results of all sessions, up to 64 MiB in total. Larger answers would end
  /// too many other sessions.
  private static final long SESSION_ANSWER_BYTES_MIN = 8 << 20;

  private static final long SESSION_ANSWER_BYTES_MAX = 40 << 20;

  /// As in etcd, a message may exceed the longest request by this.
  private static final int MESSAGE_OVERHEAD = 512 << 10;

  /// Length of the longest message with one request.
  public static int messageBytesMax(int requestBytesMax) {
    return requestBytesMax + MESSAGE_OVERHEAD;
  }

  /// Length of the longest message with a transaction: its part in each keyspace may be as large as
  /// a request.
  public static int transactionBytesMax(int requestBytesMax) {
    return Math.toIntExact(
        Math.min(
            Integer.MAX_VALUE,
            (long) TransactionOptions.DEFAULT.participantsMax() * requestBytesMax
                + MESSAGE_OVERHEAD));
  }

  /// Approximate limit for one answer: the memory for clients, or what protocol buffers can encode.
  public long answerBytesMax() {
    return Math.min(clientBytesMax, Integer.MAX_VALUE / 2);
  }

  /// Approximate limit for the events of one revision in one message, for clients that do not
  /// accept several.
  public long watchBytesMax() {
    return answerBytesMax() / 4;
  }

  /// Limit for the answer to a command of a session. At least as large as any value that fits into
  /// a request.
  public long sessionAnswerBytesMax() {
    return Math.clamp(2L * requestBytesMax, SESSION_ANSWER_BYTES_MIN, SESSION_ANSWER_BYTES_MAX);
  }
}
