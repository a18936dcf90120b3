package io.quorate.kv.mvcc;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The oldest versions of a key that has many, in pages of their own. So a leaf stays small however
/// often its keys change. Immutable.
///
/// A run of level 0 is a page of versions. [#FAN_OUT] runs of one level become one run of the next,
/// as the digits of a counter carry. So appending reads no page, and a key with `n` versions has
/// `O(log n)` runs in its leaf:
///
/// | pages of versions | levels of the runs, the oldest first |
/// | --- | --- |
/// | 7 | 0 0 0 0 0 0 0 |
/// | 8 | 1 |
/// | 74 | 2 1 0 0 |
///
/// Invariant: revisions do not decrease from one run to the next.
record VersionRuns(List<Run> list, int count) {
  static final VersionRuns NONE = new VersionRuns(List.of(), 0);

  /// The number of versions in a full page.
  static final int VERSIONS_PER_PAGE = 32;

  private static final int FAN_OUT = 8;
  private static final int RUN_MEMORY = NodeRef.MEMORY + 48;

  /// A [VersionPage], and what is known of it without reading it.
  ///
  /// @param length of the keys and values of its versions
  record Run(NodeRef ref, int level, int count, long firstRevision, long length) {
    static Run of(VersionPage page, int level) {
      NodeRef ref = new NodeRef();
      ref.setPage(page);
      return new Run(ref, level, page.count(), page.firstRevision(), page.length());
    }

    VersionPage page() {
      return (VersionPage) ref.page(NodeRef.Access.LOOKUP);
    }
  }

  static VersionRuns of(List<Run> runs) {
    return new VersionRuns(List.copyOf(runs), runs.stream().mapToInt(Run::count).sum());
  }

  boolean isEmpty() {
    return count == 0;
  }

  long firstRevision() {
    return list.getFirst().firstRevision;
  }

  long length() {
    return list.stream().mapToLong(Run::length).sum();
  }

  /// The memory of the runs without their pages.
  long memory() {
    return (long) RUN_MEMORY * list.size();
  }

  // ---- reading

  long revision(int position) {
    int rest = position;
    for (Run run : list) {
      if (rest < run.count) {
        return rest == 0 ? run.firstRevision : run.page().revision(rest);
      }
      rest -= run.count;
    }
    throw new IndexOutOfBoundsException(position);
  }

  long place(int position) {
    int rest = position;
    for (Run run : list) {
      if (rest < run.count) {
        return run.page().place(rest);
      }
      rest -= run.count;
    }
    throw new IndexOutOfBoundsException(position);
  }

  /// Returns the position of the newest version up to `revision`, or -1 if there is none.
  int newestUpTo(long revision) {
    int start = count;
    for (Run run : list.reversed()) {
      start -= run.count;
      if (run.firstRevision <= revision) {
        return start + run.page().newestUpTo(revision);
      }
    }
    return -1;
  }

  /// The run in which [#newestUpTo] searches; null if there is none.
  @Nullable Run runAt(long revision) {
    return list.reversed().stream()
        .filter(run -> run.firstRevision <= revision)
        .findFirst()
        .orElse(null);
  }

  /// Whether [#newestUpTo], and dropping the versions before that one, need no file.
  boolean isInMemory(long revision) {
    Run run = runAt(revision);
    return run == null
        || (run.ref.ifInMemory() instanceof VersionPage page && page.runs.isInMemory(revision));
  }

  // ---- changing

  /// Appends a page of versions.
  VersionRuns with(long[] versions) {
    List<Run> runs = new ArrayList<>(list);
    runs.add(Run.of(new VersionPage(NONE, versions), 0));
    while (runs.size() >= FAN_OUT) {
      List<Run> last = runs.subList(runs.size() - FAN_OUT, runs.size());
      int level = last.getLast().level;
      if (last.stream().anyMatch(run -> run.level != level)) {
        break;
      }
      Run merged = Run.of(new VersionPage(of(last), new long[0]), level + 1);
      last.clear();
      runs.add(merged);
    }
    return of(runs);
  }

  /// Drops the `dropped` oldest versions. A run that loses some of them is replaced by its rest.
  VersionRuns without(int dropped) {
    List<Run> runs = new ArrayList<>();
    int rest = dropped;
    for (Run run : list) {
      if (rest <= 0) {
        runs.add(run);
      } else if (rest < run.count) {
        runs.addAll(run.page().without(rest).list);
      }
      rest -= run.count;
    }
    return of(runs);
  }
}
