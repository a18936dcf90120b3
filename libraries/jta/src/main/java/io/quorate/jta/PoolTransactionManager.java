package io.quorate.jta;

import io.quorate.jta.xa.RegisteredResource;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/// The [Manager] as a pool sees it whose resources all belong to one resource manager.
record PoolTransactionManager(Manager manager, RegisteredResource resource)
    implements TransactionManager {
  @Override
  public @Nullable Transaction getTransaction() {
    return manager.current().map(transaction -> new View(transaction, resource)).orElse(null);
  }

  @Override
  public @Nullable Transaction suspend() {
    Transaction suspended = getTransaction();
    var unused = manager.suspend();
    return suspended;
  }

  @Override
  public void resume(@Nullable Transaction transaction) throws InvalidTransactionException {
    manager.resume(transaction instanceof View view ? view.transaction : transaction);
  }

  @Override
  public void begin() throws NotSupportedException, SystemException {
    manager.begin();
  }

  @Override
  public void commit()
      throws RollbackException,
          HeuristicMixedException,
          HeuristicRollbackException,
          SystemException {
    manager.commit();
  }

  @Override
  public void rollback() {
    manager.rollback();
  }

  @Override
  public void setRollbackOnly() {
    manager.setRollbackOnly();
  }

  @Override
  public int getStatus() {
    return manager.getStatus();
  }

  @Override
  public void setTransactionTimeout(int seconds) throws SystemException {
    manager.setTransactionTimeout(seconds);
  }

  /// Views of the same transaction are equal, because pools use them as keys.
  private record View(JtaTransaction transaction, RegisteredResource resource)
      implements Transaction {
    @Override
    public boolean enlistResource(XAResource xa) throws SystemException {
      transaction.join(xa, () -> resource);
      return true;
    }

    @Override
    public boolean delistResource(XAResource xa, int flag) throws SystemException {
      return transaction.delistResource(xa, flag);
    }

    @Override
    public void registerSynchronization(Synchronization synchronization)
        throws RollbackException, SystemException {
      transaction.registerSynchronization(synchronization);
    }

    @Override
    public void commit()
        throws RollbackException,
            HeuristicMixedException,
            HeuristicRollbackException,
            SystemException {
      transaction.commit();
    }

    @Override
    public void rollback() {
      transaction.rollback();
    }

    @Override
    public void setRollbackOnly() {
      transaction.setRollbackOnly();
    }

    @Override
    public int getStatus() {
      return transaction.getStatus();
    }
  }
}
