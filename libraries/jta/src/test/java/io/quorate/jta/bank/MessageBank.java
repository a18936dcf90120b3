package io.quorate.jta.bank;

import com.mysql.cj.jdbc.MysqlXADataSource;
import io.quorate.jta.QuorateTransactions;
import io.quorate.jta.RecoveryConnection;
import io.quorate.jta.TransactionSettings;
import io.quorate.jta.database.DatabaseServer;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServers;
import org.apache.activemq.artemis.core.server.JournalType;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
import org.messaginghub.pooled.jms.JmsPoolXAConnectionFactory;

/// The processes of a bank whose transfers arrive as messages: a broker, and an application that
/// books each message in two databases.
final class MessageBank {
  static final String QUEUE = "transfers";

  private MessageBank() {}

  /// @param arguments `broker URL FOLDER`, or `application URL CLUSTER POSTGRESQL_URL MYSQL_URL`
  static void main(String[] arguments) throws Exception {
    if (arguments[0].equals("broker")) {
      ConfigurationImpl settings = new ConfigurationImpl();
      settings.setBrokerInstance(Path.of(arguments[2]).toFile());
      settings
          .setSecurityEnabled(false)
          .setJournalType(JournalType.NIO)
          .setMaxDiskUsage(-1)
          .addAcceptorConfiguration("clients", arguments[1]);
      settings.addAddressSetting("#", new AddressSettings().setMaxDeliveryAttempts(-1));
      ActiveMQServers.newActiveMQServer(settings).start();
      Thread.currentThread().join();
    } else {
      work(arguments[1], arguments[2], arguments[3], arguments[4]);
    }
  }

  private static void work(String broker, String cluster, String postgres, String mySql)
      throws Exception {
    QuorateTransactions transactions =
        QuorateTransactions.connect(
            TransactionSettings.of(cluster)
                .withApplication("bank")
                .withTakeover(Duration.ofSeconds(2))
                .withCommitTimeout(Duration.ofSeconds(5)));
    MysqlXADataSource source = new MysqlXADataSource();
    source.setUrl(mySql);
    DataSource debits = transactions.dataSource("debits", DatabaseServer.dataSource(postgres));
    DataSource credits = transactions.dataSource("credits", source);
    ConnectionFactory messages =
        messages(
            transactions,
            new ActiveMQXAConnectionFactory(broker + "?consumerWindowSize=0&callTimeout=3000"));
    while (true) {
      try (jakarta.jms.Connection connection = messages.createConnection()) {
        connection.start();
        transactions.run(() -> {
          try (Session session = connection.createSession()) {
            Message transfer = session.createConsumer(session.createQueue(QUEUE)).receive(200);
            if (transfer != null) {
              book(debits, transfer);
              book(credits, transfer);
            }
          }
        });
      } catch (Exception e) {
        e.printStackTrace();
        Thread.sleep(100);
      }
    }
  }

  private static ConnectionFactory messages(
      QuorateTransactions transactions, ActiveMQXAConnectionFactory factory) {
    transactions.register(
        "broker",
        () -> {
          XAConnection connection = factory.createXAConnection();
          return new RecoveryConnection(connection.createXASession().getXAResource(), connection);
        });
    JmsPoolXAConnectionFactory pool = new JmsPoolXAConnectionFactory();
    pool.setConnectionFactory(factory);
    pool.setTransactionManager(transactions.transactionManager());
    return pool;
  }

  private static void book(DataSource database, Message transfer)
      throws SQLException, JMSException {
    try (Connection connection = database.getConnection();
        PreparedStatement insert = connection.prepareStatement("insert into bookings values (?)")) {
      insert.setInt(1, Integer.parseInt(transfer.getBody(String.class)));
      insert.executeUpdate();
    }
  }
}
