package io.quorate.jta.cluster;

import io.quorate.bytes.Bytes;
import io.quorate.client.decision.StoredDecision;
import io.quorate.jta.commit.TransactionId;

/// The keys of the log.
final class LogKeys {
  static final Bytes LOG = Bytes.utf8(StoredDecision.KEYS + "log");
  static final Bytes OWNERS = Bytes.utf8(StoredDecision.OWNERS);
  static final Bytes DECISIONS = Bytes.utf8(StoredDecision.DECISIONS);

  private LogKeys() {}

  static Bytes owner(long owner) {
    return Bytes.utf8(StoredDecision.OWNERS + StoredDecision.hex(owner));
  }

  /// The owner that a key of [#OWNERS] names.
  static long ownerOf(Bytes key) {
    return Long.parseUnsignedLong(key.toUtf8().substring(StoredDecision.OWNERS.length()), 16);
  }

  static Bytes batches(long owner) {
    return Bytes.utf8(StoredDecision.KEYS + "batches/" + StoredDecision.hex(owner));
  }

  static Bytes decision(TransactionId transaction) {
    return StoredDecision.key(transaction.owner(), transaction.number());
  }

  /// Exists if a decision must not be written any more.
  static Bytes refusal(TransactionId transaction) {
    return Bytes.utf8(
        StoredDecision.KEYS
            + "refusal/"
            + StoredDecision.hex(transaction.owner())
            + "/"
            + StoredDecision.hex(transaction.number()));
  }
}
