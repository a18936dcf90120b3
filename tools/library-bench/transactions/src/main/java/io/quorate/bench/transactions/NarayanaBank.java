package io.quorate.bench.transactions;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.RecoveryEnvironmentBean;
import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.arjuna.common.recoveryPropertyManager;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.internal.arjuna.recovery.AtomicActionRecoveryModule;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTANodeNameXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTATransactionLogXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.narayana.NarayanaTransactionIntegration;
import io.quorate.jta.bank.BankApplication;
import io.quorate.jta.bank.BankManager;
import io.quorate.jta.database.DatabaseServer;
import jakarta.transaction.TransactionManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;

/// A bank with Narayana and Agroal's pools.
public final class NarayanaBank implements BankManager {
  private static final int CONNECTIONS = 40;
  private static final String NODE = "1";

  private final XARecoveryModule recovery;
  private final TransactionManager transactions;

  /// @param folder the directory of the object store, which survives the process
  public NarayanaBank(String folder) {
    for (String store : new String[] {"default", "stateStore", "communicationStore"}) {
      ObjectStoreEnvironmentBean bean =
          store.equals("default")
              ? BeanPopulator.getDefaultInstance(ObjectStoreEnvironmentBean.class)
              : BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store);
      bean.setObjectStoreDir(folder);
    }
    try {
      arjPropertyManager.getCoreEnvironmentBean().setNodeIdentifier(NODE);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
    jtaPropertyManager.getJTAEnvironmentBean().setXaRecoveryNodes(List.of(NODE));
    jtaPropertyManager
        .getJTAEnvironmentBean()
        .setXaResourceOrphanFilterClassNames(
            List.of(
                JTATransactionLogXAResourceOrphanFilter.class.getName(),
                JTANodeNameXAResourceOrphanFilter.class.getName()));
    // By default, recovery runs every two minutes.
    RecoveryEnvironmentBean settings = recoveryPropertyManager.getRecoveryEnvironmentBean();
    settings.setPeriodicRecoveryPeriod(2);
    settings.setRecoveryBackoffPeriod(1);
    settings.setRecoveryListener(false);
    settings.setRecoveryModuleClassNames(
        List.of(AtomicActionRecoveryModule.class.getName(), XARecoveryModule.class.getName()));
    settings.setExpiryScannerClassNames(List.of());
    RecoveryManager manager = RecoveryManager.manager(RecoveryManager.INDIRECT_MANAGEMENT);
    manager.initialize();
    manager.startRecoveryManagerThread();
    recovery =
        manager.getModules().stream()
            .filter(XARecoveryModule.class::isInstance)
            .map(XARecoveryModule.class::cast)
            .findFirst()
            .orElseThrow();
    transactions = com.arjuna.ats.jta.TransactionManager.transactionManager();
  }

  public static void main(String[] arguments) throws Exception {
    BankApplication.run(
        new NarayanaBank(arguments[0]), Arrays.copyOfRange(arguments, 1, arguments.length));
  }

  @Override
  public DataSource dataSource(String name, String url) throws SQLException {
    XADataSource source = DatabaseServer.dataSource(url);
    recovery.addXAResourceRecoveryHelper(new Recovered(source));
    return AgroalDataSource.from(
        new AgroalDataSourceConfigurationSupplier()
            .connectionPoolConfiguration(pool ->
                pool.maxSize(CONNECTIONS)
                    .acquisitionTimeout(Duration.ofSeconds(10))
                    .exceptionSorter(new ConnectionErrors())
                    .transactionIntegration(
                        new NarayanaTransactionIntegration(
                            transactions,
                            new com.arjuna.ats.internal.jta.transaction.arjunacore
                                .TransactionSynchronizationRegistryImple()))
                    .connectionFactoryConfiguration(factory ->
                        factory.connectionProviderClass(source.getClass()).jdbcUrl(url))));
  }

  @Override
  public TransactionManager transactions() {
    return transactions;
  }

  @Override
  public void close() {
    RecoveryManager.manager().terminate();
  }

  /// A new session for each scan, because a database may have been restarted.
  private static final class Recovered implements XAResourceRecoveryHelper {
    private final XADataSource source;
    private XAConnection last;

    Recovered(XADataSource source) {
      this.source = source;
    }

    @Override
    public boolean initialise(String unused) {
      return true;
    }

    @Override
    public synchronized XAResource[] getXAResources() throws Exception {
      if (last != null) {
        last.close();
      }
      last = source.getXAConnection();
      return new XAResource[] {last.getXAResource()};
    }
  }
}
