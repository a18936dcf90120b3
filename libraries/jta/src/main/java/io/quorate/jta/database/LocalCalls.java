package io.quorate.jta.database;

import java.util.List;
import java.util.Set;

/// The calls that need no branch: they cannot reach the database, or they choose how the next
/// transaction begins. Every other call, also one that a later JDBC adds, begins the branch.
final class LocalCalls {
  /// The catalog is a property of the session in every database that can change it.
  private static final Set<String> OF_CONNECTION =
      Set.of(
          "getTransactionIsolation",
          "setTransactionIsolation",
          "isReadOnly",
          "setReadOnly",
          "getCatalog",
          "setCatalog",
          "getHoldability",
          "setHoldability",
          "getNetworkTimeout",
          "setNetworkTimeout",
          "getTypeMap",
          "setTypeMap",
          "getClientInfo",
          "getAutoCommit",
          "setAutoCommit",
          "getMetaData",
          "clearWarnings",
          "nativeSQL",
          "isWrapperFor");

  /// The beginnings of those methods of [java.sql.DatabaseMetaData] that describe the product.
  private static final List<String> OF_METADATA =
      List.of("supports", "getDatabase", "getDriver", "getJDBC", "getURL", "isWrapperFor");

  private LocalCalls() {}

  static boolean includeOfConnection(String method) {
    return OF_CONNECTION.contains(method);
  }

  static boolean includeOfMetadata(String method) {
    return OF_METADATA.stream().anyMatch(method::startsWith);
  }
}
