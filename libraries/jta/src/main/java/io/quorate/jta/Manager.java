package io.quorate.jta;

import io.quorate.client.EtcdException;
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
  private final Timeouts timeouts;
  private final Duration timeout;
  private final Outcomes outcomes = new Outcomes();
  private final ThreadLocal<@Nullable JtaTransaction> current = new ThreadLocal<>();

  /// Of the thread's next transactions.
  private final ThreadLocal<@Nullable Duration> chosenTimeout = new ThreadLocal<>();

  Manager(Coordinator coordinator, Timeouts timeouts, Duration timeout) {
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
    return transaction == null || !transaction.isOpen()
        ? Optional.empty()
        : Optional.of(transaction.branch(database, first));
  }

  @Override
  public void begin() throws NotSupportedException, SystemException {
    if (current().filter(JtaTransaction::isOpen).isPresent()) {
      throw new NotSupportedException("this thread has a transaction already: suspend it before");
    }
    try {
      JtaTransaction transaction = new JtaTransaction(coordinator, outcomes, coordinator.begin());
      Duration chosen = chosenTimeout.get();
      timeouts.watch(transaction, chosen == null ? timeout : chosen);
      current.set(transaction);
    } catch (EtcdException e) {
      SystemException exception =
          new SystemException("the cluster does not answer: " + e.getMessage());
      exception.initCause(e);
      throw exception;
    }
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
    if (current.get() != null) {
      throw new IllegalStateException("this thread has a transaction already");
    }
    if (!(transaction instanceof JtaTransaction ours)) {
      throw new InvalidTransactionException("it is of another transaction manager: " + transaction);
    }
    current.set(ours);
  }
}
