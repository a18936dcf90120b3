package io.quorate.kv;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// The reason for refusing a request. Nearly all are errors of etcd; the server maps them to codes
/// and texts. Stored results contain the positions of these constants.
@API(status = STABLE)
public enum KvError implements KvResult, RangeResult, TxnResult, HashResult {
  /// "key is not provided".
  EMPTY_KEY,
  /// "key not found": a put that keeps the value or the lease of a key that does not exist, and
  /// also an empty operation in a txn.
  KEY_NOT_FOUND,
  /// "value is provided", although the put keeps the old value.
  VALUE_PROVIDED,
  /// "lease is provided", although the put keeps the old lease.
  LEASE_PROVIDED,
  /// "too many operations in txn request".
  TOO_MANY_OPS,
  /// "duplicate key given in txn request".
  DUPLICATE_KEY,
  /// "invalid sort option".
  INVALID_SORT_OPTION,
  /// "request is too large".
  REQUEST_TOO_LARGE,
  /// "required revision has been compacted".
  COMPACTED,
  /// "required revision is a future revision".
  FUTURE_REVISION,
  /// "requested lease not found".
  LEASE_NOT_FOUND,
  /// "database space exceeded". The server checks this before it submits a request; the store
  /// accepts everything.
  NO_SPACE,
  /// "lease already exists".
  LEASE_EXISTS,
  /// Another member has [taken over][Command.TakeOverLeases] the leases. Clients do not see this.
  LEASES_TAKEN_OVER,
  /// A stored value that the request needs cannot be read, and no other member has it.
  VALUE_LOST,
  /// The command was executed, but its answer would contain such a value.
  ANSWER_LOST,
  /// The session of a tree has ended, its password is another one, or another connection is
  /// attached to it. Nothing was executed.
  TREE_SESSION_ENDED,
  /// The keyspace contains a tree, which only [tree commands][Command.ChangeTree] may change.
  HAS_TREE,
  /// The keyspace cannot get a tree, because it has other keys.
  HAS_OTHER_KEYS,
  /// The key would mark the keyspace as one with a tree.
  RESERVED_KEY
}
