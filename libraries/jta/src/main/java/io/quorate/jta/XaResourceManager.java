package io.quorate.jta;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.jta.xa.RegisteredResource;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import javax.transaction.xa.XAResource;
import org.apiguardian.api.API;

/// A resource manager that [QuorateTransactions#register] has added, such as a message broker.
@API(status = STABLE)
public final class XaResourceManager {
  private final Manager manager;
  private final RegisteredResource resource;

  XaResourceManager(Manager manager, RegisteredResource resource) {
    this.manager = manager;
    this.resource = resource;
  }

  /// The transaction manager for a pool of connections to this resource manager, such as Agroal.
  /// Its transactions enlist resources as [#enlist] does, whatever their `isSameRM` says.
  public TransactionManager transactionManager() {
    return new PoolTransactionManager(manager, resource);
  }

  /// Enlists a resource of this resource manager in the transaction of the calling thread. Unlike
  /// [jakarta.transaction.Transaction#enlistResource], this does not rely on [XAResource#isSameRM].
  ///
  /// @throws IllegalStateException if the thread has no transaction
  /// @throws RollbackException if the transaction can only be rolled back
  /// @throws SystemException if the resource does not start a branch
  public void enlist(XAResource xa) throws RollbackException, SystemException {
    manager.required().enlist(xa, () -> resource);
  }
}
