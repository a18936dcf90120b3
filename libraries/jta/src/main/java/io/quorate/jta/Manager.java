package io.quorate.jta;

import io.quorate.jta.commit.Branch;
import io.quorate.jta.commit.Coordinator;
import io.quorate.jta.database.CurrentTransaction;
import io.quorate.jta.database.Database;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.UserTransaction;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Connects threads with their transactions.
@SuppressWarnings("ThreadLocalUsage") // a program can have several transaction managers
final class Manager implements TransactionManager, UserTransaction, CurrentTransaction {
  private final Coordinator coordinator;
  private final RegisteredResources registered;
  private final Timeouts timeouts;
  private final Duration timeout;
  private final Outcomes outcomes = new Outcomes();
  private final ThreadLocal<@Nullable JtaTransaction> current = new ThreadLocal<>();

  /// Of the thread's next transactions.
  private final ThreadLocal<@Nullable Duration> chosenTimeout = new ThreadLocal<>();

  Manager(
      Coordinator coordinator,
      RegisteredResources registered,
      Timeouts timeouts,
      Duration timeout) {
    this.registered = registered;
    this.coordinator = coordinator;
    this.timeouts = timeouts;
    this.timeout = timeout;
  }

  Outcomes outcomes() {
    return outcomes;
  }

  Optional<JtaTransaction> current() {
    return Optional.ofNullable(current.get());
  }

  JtaTransaction required() {
    return current().orElseThrow(() -> new IllegalStateException("this thread has no transaction"));
  }

  @Override
  public Optional<Branch> branch(Database database, Begin first) throws SQLException {
    JtaTransaction transaction = current.get();
    if (transaction != null && transaction.hasEndedElsewhere()) {
      throw new SQLException("another thread has ended the transaction of this one", "25000");
    }
    return transaction == null || !transaction.isOpen()
        ? Optional.empty()
        : Optional.of(transaction.branch(database, first));
  }

  @Override
  public void begin() throws NotSupportedException, SystemException {
    if (exists()) {
      throw new NotSupportedException("this thread has a transaction already: suspend it before");
    }
    JtaTransaction transaction =
        new JtaTransaction(coordinator, registered, outcomes, coordinator.begin());
    Duration chosen = chosenTimeout.get();
    if (!timeouts.watch(transaction, chosen == null ? timeout : chosen)) {
      transaction.rollback();
      throw new SystemException("the transaction manager is closed");
    }
    current.set(transaction);
  }

  @Override
  public boolean exists() {
    JtaTransaction transaction = current.get();
    return transaction != null && transaction.isOpen();
  }

  @Override
  public void commit()
      throws RollbackException,
          HeuristicMixedException,
          HeuristicRollbackException,
          SystemException {
    JtaTransaction transaction = required();
    try {
      transaction.commit();
    } finally {
      end(transaction);
    }
  }

  @Override
  public void rollback() {
    JtaTransaction transaction = required();
    try {
      transaction.rollback();
    } finally {
      end(transaction);
    }
  }

  private void end(JtaTransaction transaction) {
    timeouts.forget(transaction);
    current.remove();
  }

  @Override
  public void setRollbackOnly() {
    required().setRollbackOnly();
  }

  @Override
  public int getStatus() {
    return current().map(JtaTransaction::getStatus).orElse(Status.STATUS_NO_TRANSACTION);
  }

  @Override
  public @Nullable Transaction getTransaction() {
    return current.get();
  }

  /// @param seconds 0 for the default
  @Override
  public void setTransactionTimeout(int seconds) throws SystemException {
    if (seconds < 0) {
      throw new SystemException("a timeout of %d seconds is negative".formatted(seconds));
    }
    if (seconds == 0) {
      chosenTimeout.remove();
    } else {
      chosenTimeout.set(Duration.ofSeconds(seconds));
    }
  }

  @Override
  public @Nullable Transaction suspend() {
    JtaTransaction transaction = current.get();
    current.remove();
    return transaction;
  }

  @Override
  public void resume(@Nullable Transaction transaction) throws InvalidTransactionException {
    if (exists()) {
      throw new IllegalStateException("this thread has a transaction already");
    }
    if (transaction == null) { // what suspend returns without a transaction
      current.remove();
      return;
    }
    if (!(transaction instanceof JtaTransaction ours) || !ours.isOf(coordinator)) {
      throw new InvalidTransactionException("it is of another transaction manager: " + transaction);
    }
    if (!ours.canResume()) {
      throw new InvalidTransactionException(
          "transaction %s has ended: begin a new one".formatted(ours));
    }
    current.set(ours);
  }
}
