package io.quorate.server.differential;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.quorate.api.etcd.HashKVRequest;
import io.quorate.api.etcd.HashKVResponse;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;
import java.util.Set;
import java.util.stream.Stream;

/// All known differences between etcd 3.4, with which Quorate is compared, and etcd 3.6, with which
/// it is compatible. Everything else must be equal.
final class Differences {
  private static final String PREFIX = "etcdserver: ";

  private static final Answer COMPACTED =
      new Answer.Failed(
          Status.Code.OUT_OF_RANGE, PREFIX + "mvcc: required revision has been compacted");

  private static final Set<String> FAILURES_OF_PUTS =
      Set.of(PREFIX + "key not found", PREFIX + "requested lease not found");

  private static final Set<String> FAILURES_OF_RANGES =
      Set.of(
          PREFIX + "mvcc: required revision has been compacted",
          PREFIX + "mvcc: required revision is a future revision");

  private Differences() {}

  // ---- requests that etcd 3.4 does not support

  /// An undefined sort option: 3.6 refuses it, 3.4 ignores it or crashes.
  static boolean hasUnknownSortOption(KvOperation request) {
    return all(request)
        .anyMatch(op ->
            op instanceof KvOperation.Range range
                && (range.sortOrder() == SortOrder.UNRECOGNIZED
                    || range.sortTarget() == SortTarget.UNRECOGNIZED));
  }

  /// A txn that deletes a key and then puts it with `ignore_value`. The check for duplicate keys
  /// has gaps, and every version of etcd crashes if it executes such a txn.
  static boolean mayEndEtcd(Command command) {
    return command instanceof Command.Txn txn
        && all(txn).anyMatch(op -> op instanceof Command.DeleteRange)
        && all(txn)
            .anyMatch(
                op -> op instanceof Command.Put put && (put.ignoreValue() || put.ignoreLease()));
  }

  private static Stream<KvOperation> all(KvOperation request) {
    return request instanceof Command.Txn txn
        ? Stream.concat(txn.success().stream(), txn.failure().stream()).flatMap(Differences::all)
        : Stream.of(request);
  }

  // ---- answers as in etcd 3.6

  /// 3.4 does not return the revision of a hash.
  static Answer withoutHashRevision(Answer answer) {
    return answer instanceof Answer.Done(HashKVResponse hash)
        ? new Answer.Done(hash.toBuilder().clearHashRevision().build())
        : answer;
  }

  /// Whether two different answers are those that 3.4 and 3.6 would give.
  static boolean isKnown(Message question, Answer etcd, Answer ours) {
    return switch (question) {
      case io.quorate.api.etcd.TxnRequest _ -> areFirstFailures(etcd, ours);
      case HashKVRequest hash -> isOfCompactedRevision(hash, etcd, ours);
      default -> false;
    };
  }

  /// Before executing a txn, 3.4 first checks all puts and then all ranges; 3.6 checks all
  /// operations in order. If both kinds are invalid, the first error differs.
  private static boolean areFirstFailures(Answer etcd, Answer ours) {
    return etcd instanceof Answer.Failed(_, var theirs)
        && ours instanceof Answer.Failed(_, var text)
        && FAILURES_OF_PUTS.contains(theirs)
        && FAILURES_OF_RANGES.contains(text);
  }

  /// 3.4 does not hash the compacted revision itself.
  private static boolean isOfCompactedRevision(HashKVRequest question, Answer etcd, Answer ours) {
    return etcd.equals(COMPACTED)
        && ours instanceof Answer.Done(HashKVResponse hash)
        && hash.getCompactRevision() == question.getRevision();
  }
}
