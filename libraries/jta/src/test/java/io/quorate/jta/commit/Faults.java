package io.quorate.jta.commit;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/// Which steps of a run fail, and how. A step is a request to a database or to the log.
final class Faults {
  enum Fault {
    NONE,
    /// The request is lost, and the connection with it.
    LOST_REQUEST,
    /// The request is executed, but the connection is lost before the answer.
    LOST_ANSWER,
    /// As [#LOST_REQUEST], but the server does not notice it and keeps the session.
    HALF_OPEN,
    /// The request is lost, and the database fails over to a replica that does not have the branch
    /// unless it is committed.
    FAILOVER,

    /// A standby takes over that has each prepare, but not the commits and rollbacks after it.
    LAGGING_FAILOVER,
    /// The instance that makes the request ends before it.
    CRASH_BEFORE,
    /// The instance that makes the request ends when it is executed.
    CRASH_AFTER,
    /// No fault, but all instances look for something to finish before the request.
    RECOVERY,
    /// The lease of the coordinator ends before the request, and another instance takes over.
    TAKEOVER_BEFORE,
    /// The lease of the coordinator ends after the request, and another instance takes over.
    TAKEOVER_AFTER
  }

  /// The process has ended. If something catches this, its next request fails in the same way.
  static final class Crash extends Error {
    private static final long serialVersionUID = 1L;
  }

  @FunctionalInterface
  interface Request<A> {
    A execute() throws SQLException;
  }

  private final SortedMap<Integer, Fault> faults;
  private final Runnable recovery;
  private final Runnable takeover;
  private final List<String> steps = new ArrayList<>();

  /// Of the instance that runs now.
  private boolean isDead;

  Faults(SortedMap<Integer, Fault> faults, Runnable recovery, Runnable takeover) {
    this.faults = faults;
    this.recovery = recovery;
    this.takeover = takeover;
  }

  /// Runs an instance of the application until it has nothing more to do, or ends.
  ///
  /// @return whether it has survived
  boolean survives(Runnable instance) {
    boolean outer = isDead;
    isDead = false;
    try {
      instance.run();
      return !isDead;
    } catch (Crash e) {
      return false;
    } finally {
      isDead = outer;
    }
  }

  /// Ends the instance that makes the current request.
  Crash crash() {
    isDead = true;
    return new Crash();
  }

  void takeOver() {
    takeover.run();
  }

  /// All steps so far, with their faults.
  List<String> steps() {
    return steps;
  }

  /// Runs what precedes the step.
  ///
  /// @return what else happens
  Fault next(String step) {
    if (isDead) {
      throw crash();
    }
    Fault fault = faults.getOrDefault(steps.size(), Fault.NONE);
    steps.add(fault == Fault.NONE ? step : step + " " + fault);
    if (fault == Fault.RECOVERY) {
      recovery.run();
    } else if (fault == Fault.TAKEOVER_BEFORE) {
      takeover.run();
    }
    return fault;
  }

  /// A request to a database.
  ///
  /// @param disconnect what the end of the connection does in the server
  /// @param failOver what a failover does
  <A> A request(
      String step, Request<A> request, Runnable disconnect, Runnable failOver, Runnable lag)
      throws SQLException {
    Fault fault = next(step);
    switch (fault) {
      case CRASH_BEFORE -> {
        disconnect.run();
        throw crash();
      }
      case LOST_REQUEST -> {
        disconnect.run();
        throw new SQLException("lost");
      }
      case HALF_OPEN -> throw new SQLException("half open");
      case LAGGING_FAILOVER -> {
        lag.run();
        throw new SQLException("failed over");
      }
      case FAILOVER -> {
        failOver.run();
        throw new SQLException("failed over");
      }
      default -> {}
    }
    A answer = request.execute();
    switch (fault) {
      case CRASH_AFTER -> {
        disconnect.run();
        throw crash();
      }
      case LOST_ANSWER -> {
        disconnect.run();
        throw new SQLException("lost");
      }
      case TAKEOVER_AFTER -> takeover.run();
      default -> {}
    }
    return answer;
  }
}
