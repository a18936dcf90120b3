/// Jakarta Transactions over databases and keyspaces. Begin with these classes:
///
/// - [io.quorate.jta.QuorateTransactions] has the transaction manager and the data sources.
/// - [io.quorate.jta.TransactionSettings] configures it.
/// - [io.quorate.jta.TransactionalKeyspace] changes keys in a transaction.
/// - [io.quorate.jta.XaResourceManager] adds other resources, such as queues.
/// - [io.quorate.jta.OutcomeUnknownException] reports a commit without an answer.
@org.jspecify.annotations.NullMarked
module io.quorate.jta {
  requires static transitive org.apiguardian.api;
  requires static transitive org.jspecify;
  requires transitive io.quorate.client;
  requires transitive jakarta.transaction;
  requires transitive java.sql;

  exports io.quorate.jta;
}
