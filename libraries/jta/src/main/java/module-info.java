/// Transactions over databases and keyspaces, for applications with Jakarta Transactions.
@org.jspecify.annotations.NullMarked
module io.quorate.jta {
  requires static transitive org.apiguardian.api;
  requires static transitive org.jspecify;
  requires transitive io.quorate.client;
  requires transitive jakarta.transaction;
  requires transitive java.sql;

  exports io.quorate.jta;
}
