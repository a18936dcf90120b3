package com.example.reports;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.ReadLevel;
import io.quorate.jta.QuorateTransactions;
import io.quorate.spring.QuorateServiceConnection;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.integration.support.locks.LockRegistry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

@SpringBootTest
@QuorateServiceConnection
class ReportsApplicationTest {
  @Autowired private Reports reports;

  @Test
  void the_leader_writes_a_report() {
    await().untilAsserted(() -> assertThat(reports.names()).anyMatch(name -> name.startsWith("term")));
  }

  @Test
  void a_transaction_that_fails_leaves_nothing(@Autowired QuorateTransactions transactions) {
    assertThatThrownBy(() -> reports.add("twice", "twice")).isInstanceOf(DuplicateKeyException.class);
    assertThat(reports.names()).doesNotContain("twice");
    assertThat(transactions.statistics().rolledBack()).isOne();
  }

  @Test
  void a_lock_is_a_key_of_the_cluster(@Autowired LockRegistry locks, @Autowired EtcdClient client) throws InterruptedException {
    var held = locks.executeLocked("printer", () -> client.getPrefix(Bytes.utf8("locks/printer/"), ReadLevel.LINEARIZABLE));
    assertThat(held.keyValues()).hasSize(1);
  }

  @Test
  void health_and_metrics_include_the_cluster(@Autowired HealthIndicator quorateHealthIndicator, @Autowired MeterRegistry meters) {
    assertThat(quorateHealthIndicator.health().getStatus()).isEqualTo(Status.UP);
    assertThat(meters.find("quorate.client.requests").timers()).isNotEmpty();
  }
}
