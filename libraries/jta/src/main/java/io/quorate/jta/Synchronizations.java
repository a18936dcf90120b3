package io.quorate.jta;

import jakarta.transaction.Synchronization;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;

/// What wants to be called before and after the end of a transaction.
final class Synchronizations {
  private static final System.Logger LOG = System.getLogger(Synchronizations.class.getName());

  private final List<Synchronization> ordinary = new ArrayList<>();

  /// Called last before the end, and first after it.
  private final List<Synchronization> interposed = new ArrayList<>();

  void add(Synchronization synchronization) {
    ordinary.add(synchronization);
  }

  void addInterposed(Synchronization synchronization) {
    interposed.add(synchronization);
  }

  /// Each call may register further ones.
  void beforeCompletion() {
    int next = 0;
    int nextInterposed = 0;
    while (next < ordinary.size() || nextInterposed < interposed.size()) {
      if (next < ordinary.size()) {
        ordinary.get(next++).beforeCompletion();
      } else {
        interposed.get(nextInterposed++).beforeCompletion();
      }
    }
  }

  void afterCompletion(int status) {
    interposed.forEach(each -> afterCompletion(each, status));
    ordinary.forEach(each -> afterCompletion(each, status));
  }

  private static void afterCompletion(Synchronization synchronization, int status) {
    try {
      synchronization.afterCompletion(status);
    } catch (RuntimeException | Error e) {
      LOG.log(Level.WARNING, "a synchronization has failed after the end of its transaction", e);
    }
  }
}
