package io.quorate.jta.database;

import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.BranchState;
import io.quorate.jta.xa.XaCalls;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import javax.transaction.xa.XAResource;

/// Any other database, through the `XAResource` of its driver. Nothing ends its sessions from
/// outside, and it has no evidence.
final class XaBranches implements Branches {
  private final XaCalls calls = new XaCalls();

  @Override
  public void verify(Connection connection) {}

  @Override
  public String describe(Connection connection) {
    return "";
  }

  @Override
  public String qualifier(Session session, String resource) {
    return resource;
  }

  @Override
  public void begin(Session session, BranchId branch, boolean canWrite) throws SQLException {
    calls.start(session.xa(), branch, XAResource.TMNOFLAGS);
  }

  @Override
  public boolean detectsWrites() {
    return false;
  }

  /// The dialect is not known. The answer to a prepare tells whether a branch has only read.
  @Override
  public boolean onlyReads(String statement) {
    return false;
  }

  @Override
  public Optional<String> end(Session session, BranchId branch, boolean hasOnlyRead)
      throws SQLException {
    calls.end(session.xa(), branch, XAResource.TMSUCCESS);
    return hasOnlyRead ? Optional.empty() : Optional.of(XaCalls.NO_EVIDENCE);
  }

  @Override
  public boolean prepare(Session session, BranchId branch) throws SQLException {
    return calls.prepare(session.xa(), branch);
  }

  @Override
  public Optional<String> endAndPrepare(Session session, BranchId branch) throws SQLException {
    Optional<String> evidence = end(session, branch, false);
    return prepare(session, branch) ? evidence : Optional.empty();
  }

  @Override
  public void commitOnePhase(Session session, BranchId branch) throws SQLException {
    calls.commit(session.xa(), branch, true);
  }

  @Override
  public void rollbackWork(Session session, BranchId branch) throws SQLException {
    calls.rollbackWork(session.xa(), branch);
  }

  @Override
  public void commit(Session session, BranchId branch) throws SQLException {
    calls.commit(session.xa(), branch, false);
  }

  @Override
  public void rollback(Session session, BranchId branch) throws SQLException {
    calls.rollback(session.xa(), branch);
  }

  @Override
  public List<BranchId> prepared(Session session) throws SQLException {
    return calls.prepared(session.xa());
  }

  @Override
  public boolean endSession(Connection connection, String description) {
    return false;
  }

  @Override
  public boolean endSessionOf(Connection connection, BranchId branch) {
    return false;
  }

  @Override
  public BranchState state(Session session, BranchId branch, String evidence, boolean wasPrepared)
      throws SQLException {
    return calls.state(session.xa(), branch, wasPrepared);
  }
}
