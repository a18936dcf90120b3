package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.jta.QuorateTransactions;
import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;

class DataSourceCheckTest {
  private final ApplicationContextRunner withOwnDataSource =
      Contexts.starter()
          .withPropertyValues("quorate.transactions.enabled=true")
          .withBean(SimpleDriverDataSource.class, () -> new SimpleDriverDataSource());

  @Test
  void a_data_source_that_would_lose_its_transactions_ends_the_start() {
    withOwnDataSource.run(context ->
        assertThat(context)
            .getFailure()
            .rootCause()
            .hasMessageContainingAll("SimpleDriverDataSource", "QuorateTransactions.dataSource"));
  }

  @Test
  void a_property_skips_the_check() {
    withOwnDataSource
        .withPropertyValues("quorate.transactions.check-resources=false")
        .run(context -> assertThat(context).hasNotFailed());
  }

  static final class Wrapped {
    @Bean
    @Primary
    DataSource accounts(QuorateTransactions transactions) throws SQLException {
      JdbcDataSource database = new JdbcDataSource();
      database.setURL("jdbc:h2:mem:accounts");
      var router = new IsolationLevelDataSourceRouter();
      router.setTargetDataSources(Map.of(1, transactions.dataSource("accounts", database)));
      router.afterPropertiesSet();
      return new DelegatingDataSource(router);
    }
  }

  @Test
  void the_primary_data_source_may_be_wrapped_and_others_may_stay_outside() {
    withOwnDataSource
        .withUserConfiguration(Wrapped.class)
        .run(context -> assertThat(context).hasNotFailed());
  }
}
