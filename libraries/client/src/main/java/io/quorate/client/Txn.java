package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import com.google.errorprone.annotations.CheckReturnValue;
import io.quorate.api.etcd.TxnRequest;
import org.apiguardian.api.API;

/// A transaction of one keyspace, as etcd's `txn`: compares keys, and then executes the operations
/// of one of two lists, all of them in one revision or none.
///
/// ```java
/// Txn.when(Compare.missing(seat)).then(Op.put(seat, guest)).otherwise(Op.get(seat))
/// ```
///
/// [EtcdClient#txn(Txn)] executes it; so do a [Lock] and a [Session]. A transaction of several
/// keyspaces, or one that computes what it writes from what it reads, is one of [Transactions].
///
/// Immutable: each method returns another transaction.
@API(status = STABLE)
@CheckReturnValue
public final class Txn {
  private final TxnRequest request;

  private Txn(TxnRequest.Builder request) {
    this.request = request.build();
  }

  /// A transaction that executes its operations if all conditions hold; without any, always.
  public static Txn when(Compare... conditions) {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    for (Compare each : conditions) {
      request.addCompare(each.message());
    }
    return new Txn(request);
  }

  /// Adds operations for the case that all conditions hold. They are executed in their order. Only
  /// one of them may write the same key.
  public Txn then(Op... operations) {
    TxnRequest.Builder more = request.toBuilder();
    for (Op each : operations) {
      more.addSuccess(each.message());
    }
    return new Txn(more);
  }

  /// As [#then], for the case that a condition does not hold.
  public Txn otherwise(Op... operations) {
    TxnRequest.Builder more = request.toBuilder();
    for (Op each : operations) {
      more.addFailure(each.message());
    }
    return new Txn(more);
  }

  TxnRequest request() {
    return request;
  }
}
