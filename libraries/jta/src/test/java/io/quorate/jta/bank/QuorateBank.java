package io.quorate.jta.bank;

import io.quorate.client.Endpoint;
import io.quorate.jta.QuorateTransactions;
import io.quorate.jta.TransactionSettings;
import io.quorate.jta.database.DatabaseServer;
import io.quorate.testkit.QuorateServer;
import jakarta.transaction.TransactionManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Collectors;
import javax.sql.DataSource;

/// A bank with Quorate's transactions.
public final class QuorateBank implements BankManager {
  private final QuorateTransactions transactions;

  public QuorateBank(TransactionSettings settings) {
    transactions = QuorateTransactions.connect(settings);
  }

  /// The endpoints for [TransactionSettings#of(String)].
  public static String endpoints(QuorateServer cluster) {
    return cluster.endpoints().stream().map(Endpoint::toString).collect(Collectors.joining(","));
  }

  public static void main(String[] arguments) throws Exception {
    TransactionSettings settings =
        TransactionSettings.of(arguments[0]).withTakeover(Duration.ofSeconds(2));
    BankApplication.run(
        new QuorateBank(settings), Arrays.copyOfRange(arguments, 1, arguments.length));
  }

  @Override
  public DataSource dataSource(String name, String url) throws SQLException {
    return transactions.dataSource(name, DatabaseServer.dataSource(url));
  }

  @Override
  public TransactionManager transactions() {
    return transactions.transactionManager();
  }

  @Override
  public void close() {
    transactions.close();
  }
}
