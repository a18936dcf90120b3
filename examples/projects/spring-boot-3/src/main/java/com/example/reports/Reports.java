package com.example.reports;

import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class Reports {
  private final JdbcTemplate database;

  Reports(JdbcTemplate database) {
    this.database = database;
  }

  /// Adds all of them, or none.
  @Transactional
  public void add(String... names) {
    for (String name : names) {
      database.update("insert into reports values (?)", name);
    }
  }

  public List<String> names() {
    return database.queryForList("select name from reports", String.class);
  }
}
