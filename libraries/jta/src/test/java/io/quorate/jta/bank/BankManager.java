package io.quorate.jta.bank;

import jakarta.transaction.TransactionManager;
import javax.sql.DataSource;

/// A transaction manager with data sources whose connections take part in its transactions.
public interface BankManager extends AutoCloseable {
  /// @param url names the database for JDBC
  DataSource dataSource(String name, String url) throws Exception;

  TransactionManager transactions();

  @Override
  void close();
}
