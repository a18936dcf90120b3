package com.example.reports;

import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class Reports {
  private static final Logger LOG = LoggerFactory.getLogger(Reports.class);

  private final JdbcTemplate database;

  Reports(JdbcTemplate database) {
    this.database = database;
  }

  /// Adds all of them, or none.
  @Transactional
  public void add(String... names) {
    for (String name : names) {
      database.update("insert into reports values (?)", name);
      LOG.info("Wrote report {}", name);
    }
  }

  public List<String> names() {
    return database.queryForList("select name from reports", String.class);
  }
}
