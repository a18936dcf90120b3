package io.quorate.jta.xa;

import io.quorate.jta.commit.Branch;
import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.Resource;
import java.sql.SQLException;
import java.util.Optional;
import javax.transaction.xa.XAResource;

/// A branch on an `XAResource` that the application has enlisted. Used by one thread at a time.
public final class EnlistedBranch implements Branch {
  private enum Phase {
    ACTIVE,
    SUSPENDED,
    IDLE,
    PREPARED,
    ENDED
  }

  private final RegisteredResource resource;
  private final XaCalls calls;
  private final XAResource xa;
  private final BranchId id;
  private volatile Phase phase = Phase.ACTIVE;

  EnlistedBranch(RegisteredResource resource, XaCalls calls, XAResource xa, BranchId id)
      throws SQLException {
    this.resource = resource;
    this.calls = calls;
    this.xa = xa;
    this.id = id;
    calls.start(xa, id, XAResource.TMNOFLAGS);
  }

  /// The application continues to work after [#delist].
  public void enlistAgain() throws SQLException {
    if (phase != Phase.ACTIVE) {
      calls.start(xa, id, phase == Phase.SUSPENDED ? XAResource.TMRESUME : XAResource.TMJOIN);
      phase = Phase.ACTIVE;
    }
  }

  /// @param flag as for [XAResource#end]
  /// @return false if the application was not working in the branch
  public boolean delist(int flag) throws SQLException {
    Phase next = flag == XAResource.TMSUSPEND ? Phase.SUSPENDED : Phase.IDLE;
    if (phase == next || phase == Phase.IDLE) {
      return false;
    }
    calls.end(xa, id, flag);
    phase = next;
    return true;
  }

  @Override
  public BranchId id() {
    return id;
  }

  @Override
  public Resource resource() {
    return resource;
  }

  /// Only the answer to [#prepare] tells otherwise.
  @Override
  public boolean hasWritten() {
    return true;
  }

  @Override
  public boolean hasOnlyRead() {
    return false;
  }

  @Override
  public boolean isBorrowed() {
    return true;
  }

  @Override
  public Optional<String> end() throws SQLException {
    var unused = delist(XAResource.TMSUCCESS);
    if (resource.hidesFailedTransactions()) {
      var unusedToo = calls.prepared(xa); // a query, which a failed transaction refuses
    }
    return Optional.of(XaCalls.NO_EVIDENCE);
  }

  @Override
  public void prepare() throws SQLException {
    phase = calls.prepare(xa, id) ? Phase.PREPARED : Phase.ENDED;
  }

  @Override
  public String endAndPrepare() throws SQLException {
    String evidence = end().orElseThrow();
    prepare();
    return evidence;
  }

  @Override
  public void commitOnePhase() throws SQLException {
    phase = Phase.ENDED;
    calls.commit(xa, id, true);
  }

  @Override
  public void commit() throws SQLException {
    if (phase == Phase.PREPARED) {
      calls.commit(xa, id, false);
    }
    phase = Phase.ENDED;
  }

  @Override
  public void rollback() throws SQLException {
    switch (phase) {
      case ACTIVE, SUSPENDED -> calls.rollbackWork(xa, id);
      case IDLE, PREPARED -> calls.rollback(xa, id);
      case ENDED -> {}
    }
    phase = Phase.ENDED;
  }

  /// The connection is the application's.
  @Override
  public void close() {}
}
