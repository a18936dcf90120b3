package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import com.google.errorprone.annotations.CheckReturnValue;
import io.quorate.api.transaction.Decision;
import io.quorate.bytes.Bytes;
import io.quorate.optimistic.RequestFailure;
import io.quorate.optimistic.Store;
import io.quorate.optimistic.TransactionLoop;
import io.quorate.optimistic.Workspace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.apiguardian.api.API;

/// Transactions over several keyspaces of a Quorate cluster. They are atomic and strict
/// serializable.
///
/// All requests of an attempt go to one node. If it does not answer, the next attempt goes to the
/// next node. Methods block, and may be called by many threads at once.
@API(status = STABLE)
public final class Transactions implements AutoCloseable {
  private final Nodes nodes;
  private final Duration timeout;
  private final TransactionAdmin admin;

  Transactions(Nodes nodes, Duration timeout) {
    this.nodes = nodes;
    this.timeout = timeout;
    this.admin = new TransactionAdmin(new UnaryCalls(nodes, timeout));
  }

  /// @param timeout how long a transaction may take, with all its attempts
  public static Transactions of(List<Endpoint> endpoints, Duration timeout) {
    return Environment.system().transactions(endpoints, timeout);
  }

  /// As [#of(List, Duration)].
  ///
  /// @param protocol has no effect: the decision log decides all transactions
  /// @deprecated use [#of(List, Duration)]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public static Transactions of(List<Endpoint> endpoints, Duration timeout, Protocol protocol) {
    return of(endpoints, timeout);
  }

  /// What a transaction does. It may run several times; only the last time takes effect. The values
  /// that it reads may be of different moments. Then it runs again, whatever it returns or throws.
  @FunctionalInterface
  public interface Body<A> {
    A run(Attempt attempt);
  }

  /// Runs a transaction until it is committed, refused for good, or time is up.
  ///
  /// If it is aborted because one of many keys that it had read has changed, or several times
  /// because of a few keys, the next attempt reads all of them at once and reserves them:
  /// transactions that write them wait for three seconds at most. A body that takes longer can
  /// starve.
  ///
  /// If a read fails, the attempt fails, too, even if the body ignores the exception.
  ///
  /// What the body throws reaches the caller only if all values that it had read were valid at one
  /// moment. Otherwise the body runs again.
  @CheckReturnValue
  public <A> Outcome<A> run(Body<A> body) {
    return outcome(() -> loop().run(workspace -> body.run(new Attempt(workspace))));
  }

  /// Runs a transaction that takes effect at most once, however often this is called with the same
  /// key, also by other processes. So a program that does not know an outcome, for example because
  /// it has crashed, calls this again until the outcome is [Outcome.Done].
  ///
  /// The transaction also stores its result under the key. If the key exists, its value is the
  /// result, and the body does not run. Delete the key when nobody will repeat the transaction.
  ///
  /// This method itself repeats a transaction with an unknown outcome while there is time.
  ///
  /// @param keyspace holds the key
  /// @param key identifies what the transaction does, such as one transfer of money
  /// @return if failed, this call has had no effect and never will; an earlier one may have had
  @CheckReturnValue
  public Outcome<Bytes> runOnce(String keyspace, Bytes key, Body<Bytes> body) {
    return outcome(
        () -> loop().runOnce(keyspace, key, workspace -> body.run(new Attempt(workspace))));
  }

  private TransactionLoop loop() {
    long end = nodes.environment().nanoTime() + timeout.toNanos();
    return new TransactionLoop(
        () -> new RemoteStore(nodes, timeout, end), nodes.environment(), end);
  }

  private static <A> Outcome<A> outcome(Store.Request<A> transaction) {
    try {
      return new Outcome.Done<>(transaction.make());
    } catch (RequestFailure e) {
      if (!(e.exception() instanceof AttemptFailedException failed)) {
        throw e.exception();
      }
      return e.kind() == RequestFailure.Kind.UNKNOWN
          ? new Outcome.Unknown<>(failed.failure())
          : new Outcome.Failed<>(failed.failure());
    }
  }

  /// One attempt: what it has read, and what it is going to write.
  public static final class Attempt {
    private final Workspace workspace;

    private Attempt(Workspace workspace) {
      this.workspace = workspace;
    }

    /// The value of a key, as this transaction sees it.
    ///
    /// @throws AttemptFailedException if no node answers, or with an error. Let it pass
    public Optional<Bytes> get(String keyspace, Bytes key) {
      return workspace.get(keyspace, key);
    }

    /// The keys from `key` up to, but without, `end`, and their values, as this transaction sees
    /// them. The transaction also conflicts with those that add a key to the range.
    ///
    /// @param end as in etcd: empty for `key` alone, one zero byte for all keys from `key` on
    /// @throws IllegalArgumentException if these are more than a thousand
    /// @throws AttemptFailedException as [#get]
    public SortedMap<Bytes, Bytes> range(String keyspace, Bytes key, Bytes end) {
      return workspace.range(keyspace, key, end);
    }

    public void put(String keyspace, Bytes key, Bytes value) {
      workspace.put(keyspace, key, value);
    }

    public void delete(String keyspace, Bytes key) {
      workspace.delete(keyspace, key);
    }
  }

  // ---- for operators

  /// The transactions that are not finished, and those that operators have ended lately.
  ///
  /// @throws EtcdException if no node answers
  public TransactionReport report() {
    return admin.report();
  }

  /// Aborts a transaction unless it is committed.
  ///
  /// @param reason the operator's name and reason
  /// @return the decision: undecided, committed, aborted or forgotten
  /// @throws EtcdException if it is refused, or no node answers
  public String resolve(TransactionName transaction, String reason) {
    return admin.resolve(transaction, reason, Decision.UNDECIDED);
  }

  /// Ends a transaction by [Protocol#TWO_PHASE] whose coordinator has lost the outcome. If the
  /// coordinator is still a member of the cluster, the endpoint must be its own.
  ///
  /// @param commit whether it is to be committed, or else aborted
  /// @param reason the operator's name and reason
  /// @return the decision: undecided, committed, aborted or forgotten
  /// @throws EtcdException if it is refused, or no node answers
  public String decide(TransactionName transaction, boolean commit, String reason) {
    return admin.resolve(transaction, reason, commit ? Decision.COMMITTED : Decision.ABORTED);
  }

  @Override
  public void close() {
    nodes.close();
  }
}
