package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.etcd.DeleteRangeResponse;
import io.quorate.api.etcd.ResponseOp;
import io.quorate.api.etcd.TxnResponse;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;

/// The result of a [Txn].
///
/// @param succeeded whether all conditions held, so that the operations of [Txn#then] were executed
///   and not those of [Txn#otherwise]
/// @param revision the keyspace's revision after it; the `modRevision` of the keys that it has put
/// @param found what each executed [Op#get(Bytes)] has found, in their order
/// @param deleted what each executed [Op#delete(Bytes)] has deleted, in their order
@API(status = STABLE)
public record TxnResult(
    boolean succeeded, long revision, List<Found> found, List<Deleted> deleted) {
  public TxnResult {
    found = List.copyOf(found);
    deleted = List.copyOf(deleted);
  }

  /// The first key that was found; the only one there can be if one key was read.
  public Optional<KeyValue> first() {
    return found.stream().flatMap(each -> each.keyValues().stream()).findFirst();
  }

  static TxnResult of(TxnResponse response) {
    long revision = response.getHeader().getRevision();
    return new TxnResult(
        response.getSucceeded(),
        revision,
        response.getResponsesList().stream()
            .filter(ResponseOp::hasResponseRange)
            .map(each -> Found.of(each.getResponseRange(), revision))
            .toList(),
        response.getResponsesList().stream()
            .filter(ResponseOp::hasResponseDeleteRange)
            .map(ResponseOp::getResponseDeleteRange)
            .map(DeleteRangeResponse::getDeleted)
            .map(count -> new Deleted(revision, count))
            .toList());
  }
}
