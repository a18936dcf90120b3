package io.quorate.jta;

import io.quorate.jta.xa.RegisteredResource;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.transaction.xa.XAResource;

/// The resource managers that recovery can reach. Only their resources can be enlisted: nobody
/// could finish the prepared branches of others. Thread-safe.
final class RegisteredResources implements AutoCloseable {
  private final List<RegisteredResource> all = new CopyOnWriteArrayList<>();

  void add(RegisteredResource resource) {
    all.add(resource);
  }

  /// The resource manager of a resource.
  RegisteredResource of(XAResource xa) throws SQLException {
    SQLException unreachable = null;
    for (boolean mayConnect : new boolean[] {false, true}) {
      for (RegisteredResource each : all) {
        try {
          if (each.recognizes(xa, mayConnect)) {
            return each;
          }
        } catch (SQLException e) {
          unreachable = e;
        }
      }
    }
    throw unreachable != null
        ? unreachable
        : new SQLException(
            ("recovery does not know the resource manager of %s: add it with QuorateTransactions.register."
                    + " If the driver's isSameRM does not recognize it, enlist through the result of that, or give the pool its transactionManager()")
                .formatted(xa.getClass().getName()));
  }

  @Override
  public void close() {
    all.forEach(RegisteredResource::close);
  }
}
