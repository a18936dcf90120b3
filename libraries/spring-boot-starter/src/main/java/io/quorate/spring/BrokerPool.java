package io.quorate.spring;

import io.quorate.jta.QuorateTransactions;
import io.quorate.jta.RecoveryConnection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.jms.XAConnectionFactory;
import java.util.Objects;
import org.messaginghub.pooled.jms.JmsPoolConnectionFactory;
import org.messaginghub.pooled.jms.JmsPoolXAConnectionFactory;
import org.springframework.beans.BeanUtils;

/// Connections to one message broker, whose sessions join the transaction of their thread.
final class BrokerPool implements AutoCloseable {
  private static final String ACTIVEMQ_CLASSIC = "org.apache.activemq.ActiveMQXAConnectionFactory";

  private final QuorateTransactions transactions;
  private final String name;
  private final JmsPoolXAConnectionFactory pool = new JmsPoolXAConnectionFactory();
  private final JmsPoolConnectionFactory plainPool = new JmsPoolConnectionFactory();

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
    if (!(broker instanceof ConnectionFactory ordinary)) {
      return pool;
    }
    plainPool.setConnectionFactory(withoutXa(ordinary));
    return new BrokerConnectionFactory(transactions.synchronizationRegistry(), pool, plainPool);
  }

  /// The XA factory of ActiveMQ Classic makes only XA sessions; its superclass is the ordinary one.
  private static ConnectionFactory withoutXa(ConnectionFactory broker) {
    if (!broker.getClass().getName().equals(ACTIVEMQ_CLASSIC)) {
      return broker;
    }
    Object plain =
        BeanUtils.instantiateClass(Objects.requireNonNull(broker.getClass().getSuperclass()));
    BeanUtils.copyProperties(broker, plain, "properties"); // that one repeats the others, for JNDI
    return (ConnectionFactory) plain;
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
    plainPool.stop();
  }
}
