package io.quorate.spring.orders;

import jakarta.jms.JMSException;
import jakarta.jms.TextMessage;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.activemq.autoconfigure.ActiveMQAutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/// Books orders from a queue and answers with receipts. Its leader runs a scheduled job. The
/// excluded libraries are on the class path for other tests.
@EnableAutoConfiguration(
    exclude = {ActiveMQAutoConfiguration.class, HibernateJpaAutoConfiguration.class})
@EnableScheduling
final class OrdersApplication {
  private final JdbcTemplate database;
  private final JmsTemplate queues;
  private final String instance;
  private volatile Context term = () -> false;

  OrdersApplication(
      JdbcTemplate database, JmsTemplate queues, @Value("${quorate.leader.id}") String instance) {
    this.database = database;
    this.queues = queues;
    this.instance = instance;
  }

  public static void main(String[] arguments) {
    SpringApplication.run(OrdersApplication.class, arguments);
  }

  @JmsListener(destination = "orders", concurrency = "3-3")
  void book(TextMessage order) throws JMSException {
    int number = Integer.parseInt(order.getText());
    database.update("insert into orders values (?, ?)", number, instance);
    queues.convertAndSend("receipts", order.getText());
    if (number % 20 == 0 && !order.getJMSRedelivered()) {
      throw new IllegalStateException("the first delivery of order " + number + " fails");
    }
  }

  @EventListener
  void lead(OnGrantedEvent event) {
    term = event.getContext();
  }

  /// Outlasts its term, so a shutdown always finds it running.
  @Scheduled(fixedDelay = 100)
  void job() throws InterruptedException {
    if (term.isLeader()) {
      database.update("insert into jobs (event) values (?)", instance + " begins");
      while (term.isLeader()) {
        Thread.sleep(50);
      }
      Thread.sleep(2000);
      database.update("insert into jobs (event) values (?)", instance + " ends");
    }
  }
}
