package io.quorate.jta.xa;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.BranchState;
import io.quorate.jta.commit.HeuristicCommitException;
import io.quorate.jta.commit.TransactionId;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;

/// Calls of one resource manager, through any of its `XAResource`s. Remembers what it has reported
/// about the end of branches. Thread-safe.
public final class XaCalls {
  /// Any number: ids with it are ours.
  public static final int FORMAT = 0x5152;

  /// Stands for the evidence that XA does not have.
  public static final String NO_EVIDENCE = "xa";

  private final Map<BranchId, BranchState> reported = new ConcurrentHashMap<>();

  /// Branches that were prepared here, and that nobody has told the resource to end yet. A resource
  /// that does not know such a branch has lost it.
  private final Set<BranchId> untouched = ConcurrentHashMap.newKeySet();

  private final Set<BranchId> perhapsLost = ConcurrentHashMap.newKeySet();

  /// Resources compare ids with `equals`.
  private record Id(BranchId branch) implements Xid {
    @Override
    public int getFormatId() {
      return FORMAT;
    }

    @Override
    public byte[] getGlobalTransactionId() {
      return branch.transaction().toString().getBytes(US_ASCII);
    }

    @Override
    public byte[] getBranchQualifier() {
      return branch.qualifier().getBytes(US_ASCII);
    }
  }

  /// @param flags as for [XAResource#start]
  public void start(XAResource xa, BranchId branch, int flags) throws SQLException {
    try {
      xa.start(new Id(branch), flags);
    } catch (XAException e) {
      throw failure("start", e);
    }
  }

  /// @param flags as for [XAResource#end]
  public void end(XAResource xa, BranchId branch, int flags) throws SQLException {
    try {
      xa.end(new Id(branch), flags);
    } catch (XAException e) {
      throw failure("end", e);
    }
  }

  /// @return false if the branch has only read, and has ended with this
  public boolean prepare(XAResource xa, BranchId branch) throws SQLException {
    try {
      return xa.prepare(new Id(branch)) != XAResource.XA_RDONLY && untouched.add(branch);
    } catch (XAException e) {
      throw failure("prepare", e);
    }
  }

  /// The resource goes on listing a branch that it has rolled back heuristically, until an
  /// administrator has it forget the branch. So all instances learn of the damage.
  public void commit(XAResource xa, BranchId branch, boolean isOnePhase) throws SQLException {
    boolean isFirst = untouched.remove(branch);
    try {
      xa.commit(new Id(branch), isOnePhase);
      perhapsLost.remove(branch);
    } catch (XAException e) {
      if (e.errorCode == XAException.XA_HEURCOM) {
        forget(xa, branch);
        return;
      } else if (isRollback(e) || e.errorCode == XAException.XA_HEURRB) {
        reported.put(branch, BranchState.ROLLED_BACK);
      } else if (e.errorCode == XAException.XA_HEURMIX || e.errorCode == XAException.XA_HEURHAZ) {
        reported.put(branch, BranchState.UNKNOWN);
      } else if (isFirst
          && (e.errorCode == XAException.XAER_NOTA || e.errorCode == XAException.XAER_RMERR)) {
        perhapsLost.add(branch);
      }
      throw failure("commit", e);
    }
  }

  /// Rolls a branch back that has not ended yet, or is not prepared.
  public void rollbackWork(XAResource xa, BranchId branch) throws SQLException {
    try {
      xa.end(new Id(branch), XAResource.TMFAIL);
    } catch (XAException e) {
      // It has ended already, or the resource has rolled it back.
    }
    rollback(xa, branch);
  }

  public void rollback(XAResource xa, BranchId branch) throws SQLException {
    untouched.remove(branch);
    try {
      xa.rollback(new Id(branch));
    } catch (XAException e) {
      if (e.errorCode == XAException.XA_HEURCOM
          || e.errorCode == XAException.XA_HEURMIX
          || e.errorCode == XAException.XA_HEURHAZ) {
        throw new HeuristicCommitException(branch, e);
      } else if (e.errorCode == XAException.XA_HEURRB) {
        forget(xa, branch);
      } else if (!isRollback(e)) {
        throw failure("rollback", e);
      }
    }
  }

  private static void forget(XAResource xa, BranchId branch) throws SQLException {
    try {
      xa.forget(new Id(branch));
    } catch (XAException e) {
      throw failure("forget", e);
    }
  }

  /// See [io.quorate.jta.commit.Resource#prepared]. Some resources list all branches again at each
  /// call of a scan, so it ends with the first call that finds nothing new.
  public List<BranchId> prepared(XAResource xa) throws SQLException {
    Set<List<Object>> seen = new HashSet<>();
    List<BranchId> ours = new ArrayList<>();
    try {
      for (int flags = XAResource.TMSTARTRSCAN; add(xa.recover(flags), seen, ours); ) {
        flags = XAResource.TMNOFLAGS;
      }
      var unused = add(xa.recover(XAResource.TMENDRSCAN), seen, ours);
    } catch (XAException e) {
      throw failure("recover", e);
    }
    return ours;
  }

  private static boolean add(Xid @Nullable [] found, Set<List<Object>> seen, List<BranchId> ours) {
    int before = seen.size();
    for (Xid xid : found == null ? new Xid[0] : found) {
      String global = text(xid.getGlobalTransactionId());
      String qualifier = text(xid.getBranchQualifier());
      if (seen.add(List.of(xid.getFormatId(), global, qualifier)) && xid.getFormatId() == FORMAT) {
        TransactionId.parse(global).ifPresent(id -> ours.add(new BranchId(id, qualifier)));
      }
    }
    return seen.size() > before;
  }

  private static String text(byte @Nullable [] part) {
    return part == null ? "" : new String(part, StandardCharsets.ISO_8859_1);
  }

  /// What the resource has reported about a commit that has failed. That of a prepared branch is
  /// damage, and stays known.
  public Optional<BranchState> reported(BranchId branch, boolean wasPrepared) {
    return wasPrepared
        ? Optional.ofNullable(reported.get(branch))
        : Optional.of(Objects.requireNonNullElse(reported.remove(branch), BranchState.UNKNOWN));
  }

  /// See [io.quorate.jta.commit.Resource#state].
  public BranchState state(XAResource xa, BranchId branch, boolean wasPrepared)
      throws SQLException {
    Optional<BranchState> known = reported(branch, wasPrepared);
    if (known.isPresent()) {
      return known.get();
    }
    if (prepared(xa).contains(branch)) {
      perhapsLost.remove(branch);
      return BranchState.OPEN;
    }
    return perhapsLost.contains(branch) ? BranchState.UNKNOWN : BranchState.COMMITTED;
  }

  private static boolean isRollback(XAException e) {
    return e.errorCode >= XAException.XA_RBBASE && e.errorCode <= XAException.XA_RBEND;
  }

  private static SQLException failure(String call, XAException e) {
    return new SQLException(
        "XA %s has failed with the code %d%s"
            .formatted(call, e.errorCode, e.getMessage() == null ? "" : ": " + e.getMessage()),
        e);
  }
}
