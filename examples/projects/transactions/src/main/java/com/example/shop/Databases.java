package com.example.shop;

import io.quorate.jta.QuorateTransactions;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.postgresql.xa.PGXADataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/// Two databases. The starter provides the manager of the transactions over both.
@Configuration
class Databases {
  @Bean
  DataSource accounts(QuorateTransactions transactions, @Value("${accounts.url}") String url)
      throws SQLException {
    return transactions.dataSource("accounts", postgres(url));
  }

  /// The button of the page can end the application just before this database commits.
  @Bean
  DataSource stock(
      QuorateTransactions transactions, KillSwitch killSwitch, @Value("${stock.url}") String url)
      throws SQLException {
    return transactions.dataSource("stock", killSwitch.watch(postgres(url)));
  }

  private static PGXADataSource postgres(String url) {
    PGXADataSource source = new PGXADataSource();
    source.setUrl(url);
    return source;
  }
}
