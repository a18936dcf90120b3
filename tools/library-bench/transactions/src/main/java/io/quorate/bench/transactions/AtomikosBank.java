package io.quorate.bench.transactions;

import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.jdbc.AtomikosDataSourceBean;
import io.quorate.jta.bank.BankApplication;
import io.quorate.jta.bank.BankManager;
import io.quorate.jta.database.DatabaseServer;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import java.util.Arrays;
import java.util.Map;
import javax.sql.DataSource;

/// A bank with Atomikos and its pools.
public final class AtomikosBank implements BankManager {
  private static final int CONNECTIONS = 40;

  private final UserTransactionManager transactions = new UserTransactionManager();

  /// @param folder the directory of the transaction log, which survives the process
  public AtomikosBank(String folder) throws SystemException {
    // By default, what is left behind is finished after minutes: a transaction may last that long.
    Map.of(
            "log_base_dir", folder,
            "tm_unique_name", "bank",
            "max_timeout", "20000",
            "default_jta_timeout", "10000",
            "recovery_delay", "2000",
            "threaded_2pc", "true",
            "max_actives", "-1")
        .forEach((name, value) -> System.setProperty("com.atomikos.icatch." + name, value));
    transactions.init();
  }

  public static void main(String[] arguments) throws Exception {
    BankApplication.run(
        new AtomikosBank(arguments[0]), Arrays.copyOfRange(arguments, 1, arguments.length));
  }

  @Override
  public DataSource dataSource(String name, String url) throws Exception {
    AtomikosDataSourceBean source = new AtomikosDataSourceBean();
    source.setUniqueResourceName(name);
    source.setXaDataSource(DatabaseServer.dataSource(url));
    source.setMaxPoolSize(CONNECTIONS);
    source.setBorrowConnectionTimeout(10);
    source.setTestQuery("select 1");
    source.init();
    return source;
  }

  @Override
  public TransactionManager transactions() {
    return transactions;
  }

  @Override
  public void close() {
    transactions.close();
  }
}
