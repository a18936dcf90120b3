package io.quorate.spring;

import io.quorate.jta.QuorateTransactions;
import io.quorate.jta.RecoveryConnection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.jms.XAConnectionFactory;
import org.messaginghub.pooled.jms.JmsPoolXAConnectionFactory;

/// Connections to one message broker, whose sessions join the transaction of their thread.
final class BrokerPool implements AutoCloseable {
  private final QuorateTransactions transactions;
  private final String name;
  private final JmsPoolXAConnectionFactory pool = new JmsPoolXAConnectionFactory();

  BrokerPool(QuorateTransactions transactions, String name) {
    this.transactions = transactions;
    this.name = name;
  }

  /// Registers the broker for recovery.
  synchronized ConnectionFactory connect(XAConnectionFactory broker) {
    if (pool.getConnectionFactory() != null) {
      throw new IllegalStateException(
          "each further broker needs its own name: use QuorateTransactions.register");
    }
    transactions.register(name, () -> forRecovery(broker));
    pool.setConnectionFactory(broker);
    pool.setTransactionManager(transactions.transactionManager());
    return pool;
  }

  private static RecoveryConnection forRecovery(XAConnectionFactory broker) throws JMSException {
    XAConnection connection = broker.createXAConnection();
    try {
      return new RecoveryConnection(connection.createXASession().getXAResource(), connection);
    } catch (JMSException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  @Override
  public void close() {
    pool.stop();
  }
}
