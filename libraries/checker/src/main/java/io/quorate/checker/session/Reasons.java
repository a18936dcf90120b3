package io.quorate.checker.session;

import static io.quorate.checker.session.Steps.INITIAL;
import static io.quorate.checker.session.Steps.NONE;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds out why one write has to come before another one.
///
/// A reason is a list of [Fact]s that a reader can find in the history. An example: `read 1` came
/// after `write 3`, and `write 3` after `read 2`. So the process that read 1 had seen 2.
final class Reasons {
  private final Steps steps;
  private final Set<SessionGuarantee> guarantees;

  /// Two steps of one session.
  record Fact(int later, int earlier) {}

  Reasons(Steps steps, Set<SessionGuarantee> guarantees) {
    this.steps = steps;
    this.guarantees = guarantees;
  }

  /// The reason why a write comes before another write, or before the initial value of its key.
  /// Empty if there is no direct reason.
  ///
  /// @param write a negative number stands for the initial value
  List<Fact> before(int first, int write) {
    boolean sameSession = write >= 0 && steps.session.get(first) == steps.session.get(write);
    if (has(SessionGuarantee.MONOTONIC_WRITES) && sameSession && first < write) {
      return List.of(new Fact(write, first));
    }
    if (has(SessionGuarantee.WRITES_FOLLOW_READS) && write >= 0) {
      for (int step = steps.before.get(write); step != NONE; step = steps.before.get(step)) {
        if (steps.source.get(step) == first) {
          return List.of(new Fact(write, step));
        }
      }
    }
    return new Search(first, write).run();
  }

  private boolean has(SessionGuarantee guarantee) {
    return guarantees.contains(guarantee);
  }

  /// A breadth-first search from the reads that returned the second write to what they had seen.
  private final class Search {
    private final int goal;
    private final int source;

    /// For each write that was found the fact that led there.
    private final @Nullable Fact[] facts = new Fact[steps.size()];

    /// The write that led to each write, or [Steps#NONE] if a read did.
    private final int[] parents = new int[steps.size()];

    /// For each session the first step that the search has not looked at, by reads and by writes.
    private final int[] byReads = new int[steps.sessions()];

    private final int[] byWrites = new int[steps.sessions()];
    private final List<Integer> found = new ArrayList<>();

    Search(int goal, int source) {
      this.goal = goal;
      this.source = Math.max(source, INITIAL);
      Arrays.fill(parents, NONE);
    }

    List<Fact> run() {
      for (Accesses each : steps.accesses.get(steps.key.get(goal))) {
        each.forEachRead(this::lookBeforeRead);
      }
      for (int i = 0; i < found.size() && facts[goal] == null; i++) {
        lookBefore(
            found.get(i),
            found.get(i),
            byWrites,
            has(SessionGuarantee.WRITES_FOLLOW_READS),
            has(SessionGuarantee.MONOTONIC_WRITES));
      }
      List<Fact> reason = new ArrayList<>();
      for (int write = goal; write != NONE; write = parents[write]) {
        Fact fact = facts[write];
        if (fact != null) {
          reason.add(0, fact);
        }
      }
      return reason;
    }

    private void lookBeforeRead(int read) {
      if (steps.source.get(read) == source) {
        lookBefore(
            read,
            NONE,
            byReads,
            has(SessionGuarantee.MONOTONIC_READS),
            has(SessionGuarantee.READ_YOUR_WRITES));
      }
    }

    private void lookBefore(
        int step, int parent, int[] until, boolean throughReads, boolean throughWrites) {
      int session = steps.session.get(step);
      int earlier = steps.before.get(step);
      for (; earlier != NONE && earlier >= until[session]; earlier = steps.before.get(earlier)) {
        int write = steps.isRead(earlier) ? steps.source.get(earlier) : earlier;
        boolean leads = steps.isRead(earlier) ? throughReads : throughWrites;
        if (leads && write != INITIAL && write != source && facts[write] == null) {
          facts[write] = new Fact(step, earlier);
          parents[write] = parent;
          found.add(write);
        }
      }
      until[session] = Math.max(until[session], step);
    }
  }
}
