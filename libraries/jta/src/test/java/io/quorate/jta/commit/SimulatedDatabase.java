package io.quorate.jta.commit;

import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// A database with prepared transactions. Its branches write one thing each.
final class SimulatedDatabase implements Resource {
  private static final String EVIDENCE = "evidence";

  enum State {
    WORKING,
    PREPARED,
    COMMITTED,
    ROLLED_BACK
  }

  private final String name;
  private final Faults faults;

  /// Whether a prepared branch belongs to its session, as in MariaDB, or to none, as in PostgreSQL.
  private final boolean keepsSessions;

  /// Whether it is clear before the end of the work that a branch has written something.
  private final boolean knowsWriters;

  private final Map<TransactionId, State> states = new TreeMap<>();

  /// Whose sessions are open.
  private final Set<TransactionId> sessions = new HashSet<>();

  /// Those that were prepared at some time.
  private final Set<TransactionId> prepared = new TreeSet<>();

  private final Set<TransactionId> committed = new TreeSet<>();
  private boolean hasFailedOver;
  private boolean hasLostCommit;

  /// Whether its branches have effects that it does not count as writes.
  private boolean hidesWrites;

  SimulatedDatabase(String name, Faults faults, boolean keepsSessions, boolean knowsWriters) {
    this.name = name;
    this.faults = faults;
    this.keepsSessions = keepsSessions;
    this.knowsWriters = knowsWriters;
  }

  State stateOf(TransactionId transaction) {
    return states.getOrDefault(transaction, State.ROLLED_BACK);
  }

  /// Whether it may have lost branches.
  boolean hasFailedOver() {
    return hasFailedOver;
  }

  /// Whether two failovers have lost a commit and then its prepare. Nothing is left to notice.
  boolean hasLostCommit() {
    return hasLostCommit;
  }

  private void failOver() {
    hasFailedOver = true;
    hasLostCommit |= committed.stream().anyMatch(each -> stateOf(each) != State.COMMITTED);
    sessions.clear();
    states.values().removeIf(state -> state != State.COMMITTED);
  }

  /// See [Faults.Fault#LAGGING_FAILOVER].
  void lag() {
    List.copyOf(sessions).forEach(this::endSession);
    prepared.forEach(each -> states.replace(each, State.PREPARED));
  }

  void hideWrites() {
    hidesWrites = true;
  }

  Branch begin(TransactionId transaction) {
    states.put(transaction, State.WORKING);
    sessions.add(transaction);
    return new Session(new BranchId(transaction, name));
  }

  /// Also what a server does when it notices that a client has gone.
  void endSession(TransactionId transaction) {
    sessions.remove(transaction);
    states.replace(transaction, State.WORKING, State.ROLLED_BACK);
  }

  private void change(TransactionId transaction, State from, State to) throws SQLException {
    if (!states.replace(transaction, from, to)) {
      throw new SQLException("%s is %s in %s".formatted(transaction, stateOf(transaction), name));
    }
    if (to == State.PREPARED) {
      prepared.add(transaction);
    } else if (to == State.COMMITTED) {
      committed.add(transaction);
    }
  }

  @Override
  public String name() {
    return name;
  }

  private <A> A request(String step, Faults.Request<A> request) throws SQLException {
    return faults.request(step + " " + name, request, () -> {}, this::failOver, this::lag);
  }

  @Override
  public List<BranchId> prepared() throws SQLException {
    return request(
        "scan",
        () ->
            states.keySet().stream()
                .filter(each -> stateOf(each) == State.PREPARED)
                .map(each -> new BranchId(each, name))
                .toList());
  }

  @Override
  public void commit(BranchId branch) throws SQLException {
    finish("recover commit", branch, State.COMMITTED);
  }

  /// Ends the session of the branch if necessary.
  @Override
  public void rollback(BranchId branch) throws SQLException {
    if (keepsSessions) {
      endSession(branch.transaction());
    }
    finish("recover rollback", branch, State.ROLLED_BACK);
  }

  private void finish(String step, BranchId branch, State end) throws SQLException {
    var _ =
        request(
            step,
            () -> {
              if (keepsSessions && sessions.contains(branch.transaction())) {
                throw new SQLException("unknown transaction"); // although it is listed
              }
              change(branch.transaction(), State.PREPARED, end);
              return end;
            });
  }

  @Override
  public BranchState state(BranchId branch, String evidence, boolean wasPrepared)
      throws SQLException {
    return request(
        "state",
        () -> {
          BranchState state =
              switch (stateOf(branch.transaction())) {
                case WORKING, PREPARED -> BranchState.OPEN;
                case COMMITTED -> hasFailedOver ? BranchState.UNKNOWN : BranchState.COMMITTED;
                case ROLLED_BACK -> hasFailedOver ? BranchState.UNKNOWN : BranchState.ROLLED_BACK;
              };
          if (state == BranchState.OPEN) {
            endSession(branch.transaction());
          }
          return state;
        });
  }

  /// The connection of the application.
  private final class Session implements Branch {
    private final BranchId id;
    private boolean isBroken;

    Session(BranchId id) {
      this.id = id;
    }

    private void request(String step, State from, State to) throws SQLException {
      if (isBroken || !sessions.contains(id.transaction())) {
        throw new SQLException("the connection is closed");
      }
      isBroken = true;
      var _ =
          faults.request(
              step + " " + name,
              () -> {
                change(id.transaction(), from, to);
                return to;
              },
              () -> endSession(id.transaction()),
              SimulatedDatabase.this::failOver,
              SimulatedDatabase.this::lag);
      isBroken = false;
    }

    @Override
    public BranchId id() {
      return id;
    }

    @Override
    public Resource resource() {
      return SimulatedDatabase.this;
    }

    @Override
    public boolean hasWritten() {
      return knowsWriters && !hidesWrites;
    }

    @Override
    public boolean hasOnlyRead() {
      return false;
    }

    @Override
    public Optional<String> end() throws SQLException {
      request("end", State.WORKING, State.WORKING);
      return hidesWrites ? Optional.empty() : Optional.of(EVIDENCE);
    }

    @Override
    public void prepare() throws SQLException {
      request("prepare", State.WORKING, State.PREPARED);
    }

    @Override
    public String endAndPrepare() throws SQLException {
      prepare();
      return EVIDENCE;
    }

    @Override
    public void commitOnePhase() throws SQLException {
      request("commit", State.WORKING, State.COMMITTED);
    }

    @Override
    public void commit() throws SQLException {
      request("commit", State.PREPARED, State.COMMITTED);
    }

    @Override
    public void rollback() throws SQLException {
      State state = stateOf(id.transaction());
      if (state == State.WORKING || state == State.PREPARED) {
        request("rollback", state, State.ROLLED_BACK);
      }
    }

    /// A connection that is half open keeps its session.
    @Override
    public void close() {
      if (!isBroken) {
        endSession(id.transaction());
      }
    }
  }
}
