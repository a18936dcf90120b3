package io.quorate.spring;

import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.util.ClassUtils;

/// Without the manager, Spring Boot gives the only or primary data source local transactions. With
/// it, that data source must join the manager's transactions, or each statement commits by itself.
final class DataSourceCheck {
  /// Its module does not export it.
  private static final String TRANSACTIONAL = "io.quorate.jta.database.TransactionalDataSource";

  private DataSourceCheck() {}

  static Optional<String> problem(ListableBeanFactory beans) {
    DataSource source = beans.getBeanProvider(DataSource.class).getIfUnique();
    if (source == null || joins(source)) {
      return Optional.empty();
    }
    return Optional.of(
        "the DataSource bean of the type "
            + source.getClass().getName()
            + " does not join Quorate's transactions, so @Transactional would not roll it back."
            + " Replace the bean by the properties spring.datasource.*,"
            + " or build it with QuorateTransactions.dataSource");
  }

  private static boolean joins(@Nullable DataSource source) {
    if (source instanceof DelegatingDataSource wrapper) {
      return joins(wrapper.getTargetDataSource());
    }
    if (source instanceof AbstractRoutingDataSource router) {
      DataSource fallback = router.getResolvedDefaultDataSource();
      return (fallback == null || joins(fallback))
          && router.getResolvedDataSources().values().stream().allMatch(DataSourceCheck::joins);
    }
    try {
      return source != null
          && source.isWrapperFor(ClassUtils.resolveClassName(TRANSACTIONAL, null));
    } catch (SQLException e) {
      return false; // the manager's data source does not throw
    }
  }
}
