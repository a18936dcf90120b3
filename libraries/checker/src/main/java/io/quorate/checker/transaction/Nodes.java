package io.quorate.checker.transaction;

/// The nodes of transactions in a graph of their order. Helper nodes have higher numbers.
///
/// A transaction is one node if it takes effect at one moment. Under snapshot isolation it is two:
/// it reads when it begins, and writes when it commits.
record Nodes(int transactions, boolean snapshots) {
  /// The number of nodes that are not helpers.
  int size() {
    return snapshots ? 2 * transactions : transactions;
  }

  /// The moment at which a transaction reads.
  int begin(int transaction) {
    return snapshots ? 2 * transaction : transaction;
  }

  /// The moment at which its writes take effect.
  int commit(int transaction) {
    return snapshots ? 2 * transaction + 1 : transaction;
  }

  int transaction(int node) {
    return snapshots ? node / 2 : node;
  }
}
