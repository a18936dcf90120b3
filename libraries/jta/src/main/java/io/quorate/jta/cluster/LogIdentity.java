package io.quorate.jta.cluster;

import io.quorate.bytes.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyValue;
import io.quorate.client.Op;
import io.quorate.client.Txn;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Optional;

/// Which log this is.
///
/// A cluster that was restored from a backup lacks decisions. So its log is another one, and nobody
/// rolls back what may be committed in the former one.
///
/// @param id random
/// @param history of the data that the log began in; see [EtcdClient#history]
record LogIdentity(long id, long history) {
  private static final SecureRandom RANDOM = new SecureRandom();

  /// The identity that the cluster has now, created if necessary.
  static LogIdentity of(EtcdClient client) {
    while (true) {
      Optional<KeyValue> stored =
          Repeated.untilAnswered(() -> client.txnAsync(Txn.when().then(Op.get(LogKeys.LOG))))
              .first();
      // Not before: what was read may be a backup's.
      long history = client.history(LogKeys.LOG);
      Optional<LogIdentity> identity = stored.map(LogIdentity::decode);
      if (identity.filter(found -> found.isOf(history)).isPresent()) {
        return identity.get();
      }
      Txn creation =
          Txn.when(
                  Compare.modRevision(
                      LogKeys.LOG,
                      Compare.Relation.EQUAL,
                      stored.map(KeyValue::modRevision).orElse(0L)))
              .then(Op.put(LogKeys.LOG, new LogIdentity(RANDOM.nextLong(), history).encode()));
      // Another instance may be faster. The next round reads what there is.
      var unused = Repeated.untilAnswered(() -> client.txnAsync(creation));
    }
  }

  static LogIdentity decode(KeyValue stored) {
    ByteBuffer value = stored.value().asBuffer();
    return new LogIdentity(value.getLong(), value.getLong());
  }

  private Bytes encode() {
    return Bytes.wrap(ByteBuffer.allocate(16).putLong(id).putLong(history).array());
  }

  /// Whether this is the log of a cluster with the given history. Unknown histories, 0, count as
  /// the same one.
  boolean isOf(long present) {
    return present == history || present == 0 || history == 0;
  }
}
