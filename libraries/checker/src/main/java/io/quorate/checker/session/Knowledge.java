package io.quorate.checker.session;

import java.util.Arrays;

/// How much of the work of each session is known: for each session the first step that is not.
final class Knowledge {
  private static final int[] NOTHING = {};

  private final int sessions;
  private int[] until;
  private boolean isShared = true;

  Knowledge(int sessions) {
    this(sessions, NOTHING);
  }

  /// @param known a snapshot to begin with
  Knowledge(int sessions, int[] known) {
    this.sessions = sessions;
    this.until = known;
  }

  /// The first step of a session that is not known, 0 if none is known.
  int until(int session) {
    return until.length == 0 ? 0 : until[session];
  }

  /// Adds a step of a session and all earlier ones.
  void add(int session, int step) {
    if (until(session) <= step) {
      own()[session] = step + 1;
    }
  }

  /// Adds a snapshot of another one.
  void addAll(int[] other) {
    for (int i = 0; i < other.length; i++) {
      if (other[i] > until(i)) {
        own()[i] = other[i];
      }
    }
  }

  /// The present state. It does not change later.
  int[] snapshot() {
    isShared = true;
    return until;
  }

  private int[] own() {
    if (isShared) {
      until = Arrays.copyOf(until, sessions);
      isShared = false;
    }
    return until;
  }
}
