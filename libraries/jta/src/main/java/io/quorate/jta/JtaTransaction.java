package io.quorate.jta;

import io.quorate.jta.commit.Branch;
import io.quorate.jta.commit.Coordinator;
import io.quorate.jta.commit.KeyChanges;
import io.quorate.jta.commit.TransactionId;
import io.quorate.jta.database.CurrentTransaction;
import io.quorate.jta.database.Database;
import io.quorate.jta.xa.EnlistedBranch;
import io.quorate.jta.xa.RegisteredResource;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/// A transaction as Jakarta Transactions sees it. One thread at a time works on it; only [#expire]
/// is called by another one.
final class JtaTransaction implements Transaction {
  private final Coordinator coordinator;
  private final RegisteredResources registered;
  private final Outcomes outcomes;
  private final TransactionId id;
  private final Synchronizations synchronizations = new Synchronizations();
  private final Map<Object, @Nullable Object> resources = new HashMap<>();
  private final KeyChanges keyChanges = new KeyChanges();

  // Guarded by this.
  private final Map<Database, Branch> branches = new LinkedHashMap<>();
  private final IdentityHashMap<XAResource, EnlistedBranch> enlisted = new IdentityHashMap<>(0);
  private int status = Status.STATUS_ACTIVE;
  private @Nullable Throwable rollbackCause;
  private @Nullable Thread endedBy;
  private boolean hasNotified;

  JtaTransaction(
      Coordinator coordinator,
      RegisteredResources registered,
      Outcomes outcomes,
      TransactionId id) {
    this.registered = registered;
    this.coordinator = coordinator;
    this.outcomes = outcomes;
    this.id = id;
  }

  TransactionId id() {
    return id;
  }

  Synchronizations synchronizations() {
    return synchronizations;
  }

  /// What [jakarta.transaction.TransactionSynchronizationRegistry#putResource] has stored.
  Map<Object, @Nullable Object> resources() {
    return resources;
  }

  KeyChanges keyChanges() {
    if (!isOpen()) {
      throw new IllegalStateException("the transaction has ended");
    }
    return keyChanges;
  }

  @Override
  public synchronized int getStatus() {
    return status;
  }

  /// Whether the application may still work in this transaction.
  synchronized boolean isOpen() {
    return status == Status.STATUS_ACTIVE || status == Status.STATUS_MARKED_ROLLBACK;
  }

  /// Whether another thread has ended it, so that this one may believe that it still works in it.
  synchronized boolean hasEndedElsewhere() {
    return endedBy != null && !endedBy.equals(Thread.currentThread());
  }

  boolean isOf(Coordinator other) {
    return coordinator.equals(other);
  }

  /// Work after the end would commit automatically. But `afterCompletion` knows of the end, and may
  /// suspend this transaction to run another one.
  synchronized boolean canResume() {
    return isOpen() || (!hasEndedElsewhere() && !hasNotified);
  }

  /// Does not keep [#expire] waiting while it waits for a connection.
  Branch branch(Database database, CurrentTransaction.Begin first) throws SQLException {
    Branch existing;
    synchronized (this) {
      requireWork();
      existing = branches.get(database);
    }
    if (existing != null) {
      return existing;
    }
    Branch begun = first.of(id);
    synchronized (this) {
      branches.put(database, begun);
      if (rollbackCause != null) {
        begun.close();
      }
      requireWork();
    }
    return begun;
  }

  private void requireWork() throws SQLException {
    if (rollbackCause != null) {
      throw new SQLException(
          "the transaction was ended: " + rollbackCause.getMessage(), rollbackCause);
    }
  }

  @Override
  public void registerSynchronization(Synchronization synchronization)
      throws RollbackException, SystemException {
    requireActive();
    synchronizations.add(synchronization);
  }

  private void requireActive() throws RollbackException {
    int now = getStatus();
    if (now == Status.STATUS_MARKED_ROLLBACK) {
      throw new RollbackException("the transaction can only be rolled back");
    }
    if (now != Status.STATUS_ACTIVE) {
      throw new IllegalStateException("the transaction has ended");
    }
  }

  /// @throws SystemException if the resource is of no registered resource manager, or does not
  ///   start a branch. The transaction can only be rolled back then
  @Override
  public boolean enlistResource(XAResource resource) throws RollbackException, SystemException {
    enlist(resource, () -> registered.of(resource));
    return true;
  }

  @FunctionalInterface
  interface Owner {
    RegisteredResource find() throws SQLException;
  }

  void enlist(XAResource resource, Owner owner) throws RollbackException, SystemException {
    requireActive();
    join(resource, owner);
  }

  /// As [#enlist], also if the transaction can only be rolled back. A pool that is refused may lend
  /// its connection all the same at the next request, outside of any branch.
  void join(XAResource resource, Owner owner) throws SystemException {
    if (!isOpen()) {
      throw new IllegalStateException("the transaction has ended");
    }
    try {
      EnlistedBranch known = enlisted(resource);
      if (known != null) {
        known.enlistAgain();
        return;
      }
      EnlistedBranch begun = owner.find().begin(id, resource);
      synchronized (this) {
        enlisted.put(resource, begun);
      }
    } catch (SQLException e) {
      throw failed(e);
    }
  }

  private synchronized @Nullable EnlistedBranch enlisted(XAResource resource) {
    return enlisted.get(resource);
  }

  private SystemException failed(SQLException cause) {
    markForRollback(cause);
    SystemException exception = new SystemException(cause.getMessage());
    exception.initCause(cause);
    return exception;
  }

  @Override
  public boolean delistResource(XAResource resource, int flag) throws SystemException {
    if (!isOpen()) {
      throw new IllegalStateException("the transaction has ended");
    }
    EnlistedBranch branch = enlisted(resource);
    if (flag == XAResource.TMFAIL) {
      markForRollback(null);
    }
    try {
      return branch != null && branch.delist(flag);
    } catch (SQLException e) {
      throw failed(e);
    }
  }

  @Override
  public void setRollbackOnly() {
    markForRollback(null);
  }

  private synchronized void markForRollback(@Nullable Throwable cause) {
    if (!isOpen()) {
      throw new IllegalStateException("the transaction has ended");
    }
    status = Status.STATUS_MARKED_ROLLBACK;
    if (rollbackCause == null) {
      rollbackCause = cause;
    }
  }

  /// Ends the work in the databases, so that they release its locks. Enlisted resources keep their
  /// branches: after a rollback, the application would work on them outside of any transaction. The
  /// application learns of it with its next call.
  synchronized void expire(Exception cause) {
    if (isOpen()) {
      markForRollback(cause);
      branches.values().forEach(Branch::close);
    }
  }

  @Override
  public void commit()
      throws RollbackException,
          HeuristicMixedException,
          HeuristicRollbackException,
          SystemException {
    if (!isOpen()) {
      throw new IllegalStateException("the transaction has ended");
    }
    try {
      if (getStatus() == Status.STATUS_ACTIVE) {
        synchronizations.beforeCompletion();
      }
    } catch (RuntimeException | Error e) {
      markForRollback(e);
    }
    List<Branch> all = complete(Status.STATUS_COMMITTING);
    if (getStatus() == Status.STATUS_ROLLING_BACK) {
      coordinator.rollback(id, all);
      completed(Status.STATUS_ROLLEDBACK);
      throw rolledBack();
    }
    int end = Status.STATUS_UNKNOWN;
    try {
      coordinator.commit(id, all, keyChanges);
      end = Status.STATUS_COMMITTED;
    } catch (RollbackException | HeuristicRollbackException e) {
      end = Status.STATUS_ROLLEDBACK;
      throw e;
    } finally {
      completed(end);
    }
  }

  private RollbackException rolledBack() {
    Throwable cause = rollbackCause;
    RollbackException exception =
        new RollbackException(
            cause == null
                ? "the transaction was marked for rollback"
                : "the transaction is rolled back: " + cause.getMessage());
    exception.initCause(cause);
    return exception;
  }

  @Override
  public void rollback() {
    if (!isOpen()) {
      throw new IllegalStateException("the transaction has ended");
    }
    coordinator.rollback(id, complete(Status.STATUS_ROLLING_BACK));
    completed(Status.STATUS_ROLLEDBACK);
  }

  /// From here on nobody begins a branch, and the timeout has no effect.
  private synchronized List<Branch> complete(int next) {
    if (!isOpen()) {
      throw new IllegalStateException("the transaction has ended");
    }
    coordinator.completions().begin();
    endedBy = Thread.currentThread();
    status = status == Status.STATUS_MARKED_ROLLBACK ? Status.STATUS_ROLLING_BACK : next;
    List<Branch> all = new ArrayList<>(branches.values());
    all.addAll(enlisted.values());
    return all;
  }

  private void completed(int end) {
    synchronized (this) {
      status = end;
    }
    coordinator.completions().end();
    outcomes.add(end);
    synchronizations.afterCompletion(end);
    synchronized (this) {
      hasNotified = true;
    }
  }

  @Override
  public String toString() {
    return id.toString();
  }
}
