package io.quorate.jta.database;

import io.quorate.jta.commit.Branch;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Optional;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// Gives an application connections that take part in the transaction of the calling thread. All
/// connections of a transaction are the same one. Without a transaction, a connection commits
/// automatically.
public final class TransactionalDataSource implements DataSource {
  private final Database database;
  private final CurrentTransaction current;

  public TransactionalDataSource(Database database, CurrentTransaction current) {
    this.database = database;
    this.current = current;
  }

  @Override
  public Connection getConnection() throws SQLException {
    Optional<Branch> branch = current.branch(database, database::begin);
    return branch.isPresent()
        ? TransactionalConnection.of((DatabaseBranch) branch.get())
        : PlainConnection.of(database, current);
  }

  /// @throws SQLFeatureNotSupportedException always: the user is one of the XA data source
  @Override
  public Connection getConnection(String user, String password) throws SQLException {
    throw new SQLFeatureNotSupportedException("the user belongs to the XADataSource");
  }

  @Override
  public @Nullable PrintWriter getLogWriter() {
    return null;
  }

  @Override
  public void setLogWriter(PrintWriter out) {}

  @Override
  public void setLoginTimeout(int seconds) {}

  @Override
  public int getLoginTimeout() {
    return 0;
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    throw new SQLFeatureNotSupportedException();
  }

  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    if (type.isInstance(this)) {
      return type.cast(this);
    }
    throw new SQLException("this data source is no " + type.getName());
  }

  @Override
  public boolean isWrapperFor(Class<?> type) {
    return type.isInstance(this);
  }

  @Override
  public String toString() {
    return "data source " + database.name();
  }
}
