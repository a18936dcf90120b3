package io.quorate.jta.xa;

import io.quorate.jta.commit.Application;
import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.BranchState;
import io.quorate.jta.commit.Resource;
import io.quorate.jta.commit.TransactionId;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/// A resource manager whose `XAResource`s the application enlists. Recovery has a connection of its
/// own to it. Thread-safe.
///
/// Calls of that connection run on other threads, because a driver may wait for ever.
public final class RegisteredResource implements Resource, AutoCloseable {
  /// A connection for recovery.
  public record Link(XAResource xa, AutoCloseable connection) {}

  private final String name;
  private final Callable<Link> connect;
  private final Duration answerTimeout;
  private final ExecutorService threads;
  private final XaCalls calls = new XaCalls();
  private final ReentrantLock turn = new ReentrantLock();
  private final AtomicLong branches = new AtomicLong();

  /// Null after a failure.
  private volatile @Nullable Link link;

  /// That of the last link, to compare others with.
  private volatile @Nullable XAResource sample;

  private volatile boolean isClosed;

  public RegisteredResource(
      String name, Callable<Link> connect, Duration answerTimeout, ExecutorService threads) {
    this.name = name;
    this.connect = connect;
    this.answerTimeout = answerTimeout;
    this.threads = threads;
  }

  /// Whether an `XAResource` says that it is of this resource manager.
  ///
  /// @param mayConnect whether to compare with a connection that works now
  public boolean recognizes(XAResource xa, boolean mayConnect) throws SQLException {
    if (mayConnect) {
      var unused = prepared();
    }
    XAResource known = sample;
    try {
      return known != null && (xa.isSameRM(known) || known.isSameRM(xa));
    } catch (XAException | RuntimeException e) { // it may be closed, or of another driver
      return false;
    }
  }

  /// pgjdbc reports success when PostgreSQL answers the prepare or the commit of a failed
  /// transaction with a rollback. Pools hide the driver, but the connection of recovery shows it.
  boolean hidesFailedTransactions() throws SQLException {
    if (sample == null) {
      var unused = prepared();
    }
    return Objects.requireNonNull(sample).getClass().getName().startsWith("org.postgresql.");
  }

  /// Each `XAResource` gets a branch of its own, because many resources cannot join one.
  public EnlistedBranch begin(TransactionId transaction, XAResource xa) throws SQLException {
    return new EnlistedBranch(
        this,
        calls,
        xa,
        new BranchId(
            transaction,
            Application.local(name) + ":" + Long.toHexString(branches.incrementAndGet())));
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public List<BranchId> prepared() throws SQLException {
    return call(calls::prepared);
  }

  @Override
  public void commit(BranchId branch) throws SQLException {
    var unused =
        call(xa -> {
          calls.commit(xa, branch, false);
          return true;
        });
  }

  @Override
  public void rollback(BranchId branch) throws SQLException {
    var unused =
        call(xa -> {
          calls.rollback(xa, branch);
          return true;
        });
  }

  @Override
  public BranchState state(BranchId branch, String evidence, boolean wasPrepared)
      throws SQLException {
    Optional<BranchState> known = calls.reported(branch, wasPrepared);
    return known.isPresent() ? known.get() : call(xa -> calls.state(xa, branch, true));
  }

  @FunctionalInterface
  private interface Call<A> {
    A on(XAResource xa) throws SQLException;
  }

  private <A> A call(Call<A> call) throws SQLException {
    try {
      if (isClosed || !turn.tryLock(answerTimeout.toNanos(), TimeUnit.NANOSECONDS)) {
        throw noAnswer();
      }
      try {
        return callInTurn(call);
      } finally {
        turn.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SQLException("interrupted while waiting for resource " + name, e);
    }
  }

  private <A> A callInTurn(Call<A> call) throws SQLException, InterruptedException {
    Link known = link;
    Link used = known == null ? await(connect, this::close) : known;
    link = null;
    sample = used.xa;
    boolean works = false;
    try {
      A result = await(() -> call.on(used.xa), late -> {});
      works = !isClosed;
      return result;
    } finally {
      if (works) {
        link = used;
      } else {
        close(used);
      }
    }
  }

  /// @param late gets a result that comes after the timeout
  private <A> A await(Callable<A> task, Consumer<A> late)
      throws SQLException, InterruptedException {
    CompletableFuture<A> result = new CompletableFuture<>();
    try {
      threads.execute(() -> {
        try {
          A value = task.call();
          if (!result.complete(value)) {
            late.accept(value);
          }
        } catch (Throwable e) {
          result.completeExceptionally(e);
        }
      });
      return result.get(answerTimeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw new SQLException("resource %s: %s".formatted(name, e.getCause()), e.getCause());
    } catch (TimeoutException | RejectedExecutionException e) {
      throw noAnswer();
    } finally {
      result.cancel(false);
    }
  }

  private SQLException noAnswer() {
    return new SQLTimeoutException("resource %s does not answer".formatted(name));
  }

  private void close(Link old) {
    try {
      var unused =
          threads.submit(() -> {
            old.connection.close();
            return true;
          });
    } catch (RejectedExecutionException e) {
      // The instance is closed.
    }
  }

  @Override
  public void close() {
    isClosed = true;
    Link last = link;
    if (last != null) {
      close(last);
    }
  }
}
