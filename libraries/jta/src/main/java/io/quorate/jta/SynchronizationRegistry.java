package io.quorate.jta;

import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What frameworks such as Hibernate attach to the transaction of the calling thread.
final class SynchronizationRegistry implements TransactionSynchronizationRegistry {
  private final Manager manager;

  SynchronizationRegistry(Manager manager) {
    this.manager = manager;
  }

  @Override
  public @Nullable Object getTransactionKey() {
    return manager.current().map(JtaTransaction::id).orElse(null);
  }

  @Override
  public void putResource(Object key, @Nullable Object value) {
    manager.required().resources().put(Objects.requireNonNull(key), value);
  }

  @Override
  public @Nullable Object getResource(Object key) {
    return manager.required().resources().get(Objects.requireNonNull(key));
  }

  @Override
  public void registerInterposedSynchronization(Synchronization synchronization) {
    JtaTransaction transaction = manager.required();
    if (!transaction.isOpen()) {
      throw new IllegalStateException("the transaction has ended");
    }
    transaction.synchronizations().addInterposed(synchronization);
  }

  @Override
  public int getTransactionStatus() {
    return manager.getStatus();
  }

  @Override
  public void setRollbackOnly() {
    manager.required().setRollbackOnly();
  }

  @Override
  public boolean getRollbackOnly() {
    return manager.required().getStatus() == Status.STATUS_MARKED_ROLLBACK;
  }
}
