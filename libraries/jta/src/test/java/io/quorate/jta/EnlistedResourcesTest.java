package io.quorate.jta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.QuorateServer;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.TransactionManager;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The calls that `XAResource`s get, and what their answers mean.
class EnlistedResourcesTest {
  @RegisterExtension static final QuorateServer CLUSTER = QuorateServer.start();

  private final QuorateTransactions transactions =
      QuorateTransactions.connect(
          TransactionSettings.of(CLUSTER.endpoints())
              .withApplication(UUID.randomUUID().toString()));
  private final TransactionManager manager = transactions.transactionManager();
  private final Broker first = new Broker("first");
  private final Broker second = new Broker("second");

  /// A resource manager that is its own only resource.
  private final class Broker implements XAResource {
    final List<String> calls = new CopyOnWriteArrayList<>();
    final Set<Xid> prepared = ConcurrentHashMap.newKeySet();

    /// The error that the next call of this name gets. A heuristic rollback stays.
    final Map<String, Integer> errors = new ConcurrentHashMap<>();

    int vote = XA_OK;
    boolean losesBranches;

    Broker(String name) {
      var _ = transactions.register(name, () -> new RecoveryConnection(this, () -> {}));
    }

    private void call(String name) throws XAException {
      calls.add(name);
      Integer error = errors.get(name);
      if (error != null) {
        if (error != XAException.XA_HEURRB) {
          errors.remove(name);
        }
        throw new XAException(error);
      }
    }

    @Override
    public void start(Xid xid, int flags) throws XAException {
      call(flags == TMRESUME ? "resume" : flags == TMJOIN ? "join" : "start");
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
      call(flags == TMSUSPEND ? "suspend" : flags == TMFAIL ? "fail" : "end");
    }

    @Override
    public int prepare(Xid xid) throws XAException {
      call("prepare");
      if (vote == XA_OK && !losesBranches) {
        prepared.add(xid);
      }
      return vote;
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
      call(onePhase ? "one phase" : "commit");
      if (!prepared.remove(xid) && !onePhase) {
        throw new XAException(XAException.XAER_NOTA);
      }
    }

    @Override
    public void rollback(Xid xid) throws XAException {
      call("rollback");
      prepared.remove(xid);
    }

    @Override
    public void forget(Xid xid) throws XAException {
      call("forget");
      prepared.remove(xid);
    }

    @Override
    public Xid[] recover(int flag) {
      return prepared.toArray(Xid[]::new);
    }

    @Override
    public boolean isSameRM(XAResource other) {
      return equals(other);
    }

    @Override
    public int getTransactionTimeout() {
      return 0;
    }

    @Override
    public boolean setTransactionTimeout(int seconds) {
      return false;
    }
  }

  @AfterEach
  void close() {
    transactions.close();
  }

  private void begin(Broker... resources) throws Exception {
    manager.begin();
    for (Broker each : resources) {
      assertThat(manager.getTransaction().enlistResource(each)).isTrue();
    }
  }

  @Test
  void a_resource_that_has_only_read_gets_no_second_phase() throws Exception {
    second.vote = XAResource.XA_RDONLY;
    begin(first, second);
    manager.getTransaction().delistResource(first, XAResource.TMSUSPEND);
    manager.getTransaction().enlistResource(first);
    manager.getTransaction().delistResource(second, XAResource.TMSUCCESS);
    manager.getTransaction().enlistResource(second);

    manager.commit();

    assertThat(first.calls)
        .containsExactly("start", "suspend", "resume", "end", "prepare", "commit");
    assertThat(second.calls).containsExactly("start", "end", "join", "end", "prepare");
  }

  @Test
  void a_single_resource_decides_alone() throws Exception {
    first.errors.put("one phase", XAException.XA_RBDEADLOCK);
    begin(first);
    assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);

    first.errors.put("one phase", XAException.XAER_RMFAIL);
    begin(first);
    assertThatThrownBy(manager::commit).isInstanceOf(OutcomeUnknownException.class);
    assertThat(first.calls).doesNotContain("prepare");
  }

  @Test
  void a_vote_against_or_a_failed_resource_rolls_all_back() throws Exception {
    second.errors.put("prepare", XAException.XA_RBINTEGRITY);
    begin(first, second);
    assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);
    assertThat(first.calls).containsExactly("start", "end", "prepare", "rollback");

    begin(first, second);
    manager.getTransaction().delistResource(second, XAResource.TMFAIL);
    assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);
    assertThat(first.calls).endsWith("start", "fail", "rollback");
  }

  @ParameterizedTest
  @ValueSource(ints = {XAException.XAER_RMFAIL, XAException.XA_RETRY, XAException.XA_HEURCOM})
  void a_commit_that_fails_is_completed(int error) throws Exception {
    second.errors.put("commit", error);
    begin(first, second);

    manager.commit();

    assertThat(second.prepared).isEmpty();
  }

  @Test
  void a_prepared_branch_that_its_resource_has_lost_is_reported() throws Exception {
    second.errors.put("commit", XAException.XAER_NOTA);
    second.losesBranches = true;
    begin(first, second);

    assertThatThrownBy(manager::commit).isInstanceOf(HeuristicMixedException.class);
  }

  @Test
  void a_heuristic_commit_is_not_reported_as_a_rollback() throws Exception {
    first.errors.put("rollback", XAException.XA_HEURCOM);
    second.errors.put("prepare", XAException.XA_RBINTEGRITY);
    begin(first, second);

    assertThatThrownBy(manager::commit).isInstanceOf(HeuristicMixedException.class);
  }

  @Test
  void a_heuristic_rollback_is_reported() throws Exception {
    second.errors.put("commit", XAException.XA_HEURRB);
    begin(first, second);

    assertThatThrownBy(manager::commit).isInstanceOf(HeuristicMixedException.class);
  }

  @Test
  void a_resource_that_recovery_does_not_know_is_refused() throws Exception {
    XAResource stranger =
        (XAResource)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {XAResource.class}, (_, _, _) -> false);
    manager.begin();

    assertThatThrownBy(() -> manager.getTransaction().enlistResource(stranger))
        .hasMessageContaining("QuorateTransactions.register");
    assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);
  }
}
