package io.quorate.spring;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.transaction.Status;
import jakarta.transaction.TransactionSynchronizationRegistry;

/// Gives XA sessions within a transaction, and ordinary sessions outside of one. There, an XA
/// session would ignore local transactions and acknowledge modes, or refuse all work.
record BrokerConnectionFactory(
    TransactionSynchronizationRegistry transactions, ConnectionFactory xa, ConnectionFactory plain)
    implements ConnectionFactory {
  private ConnectionFactory currentPool() {
    return transactions.getTransactionStatus() == Status.STATUS_NO_TRANSACTION ? plain : xa;
  }

  @Override
  public Connection createConnection() throws JMSException {
    return BrokerConnection.open(this::currentPool, pool -> pool.createConnection());
  }

  @Override
  public Connection createConnection(String user, String password) throws JMSException {
    return BrokerConnection.open(this::currentPool, pool -> pool.createConnection(user, password));
  }

  @Override
  public JMSContext createContext() {
    return currentPool().createContext();
  }

  @Override
  public JMSContext createContext(int mode) {
    return currentPool().createContext(mode);
  }

  @Override
  public JMSContext createContext(String user, String password) {
    return currentPool().createContext(user, password);
  }

  @Override
  public JMSContext createContext(String user, String password, int mode) {
    return currentPool().createContext(user, password, mode);
  }
}
