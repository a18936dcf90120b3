package io.quorate.kv.mvcc;

import java.util.Arrays;

/// Consecutive older versions of one key: either the versions themselves, or the runs that have
/// them. Immutable.
final class VersionPage extends TreePage {
  private static final int MEMORY = 64;

  final VersionRuns runs;

  /// The revision and the place ([Leaf]) of each version, the oldest first.
  final long[] versions;

  VersionPage(VersionRuns runs, long[] versions) {
    this.runs = runs;
    this.versions = versions;
  }

  int count() {
    return runs.count() + versions.length / 2;
  }

  long firstRevision() {
    return runs.isEmpty() ? versions[0] : runs.firstRevision();
  }

  /// The total length of the keys and values of all versions.
  long length() {
    long length = runs.length();
    for (int i = 1; i < versions.length; i += 2) {
      length += Leaf.length(versions[i]);
    }
    return length;
  }

  long revision(int position) {
    return runs.isEmpty() ? versions[2 * position] : runs.revision(position);
  }

  long place(int position) {
    return runs.isEmpty() ? versions[2 * position + 1] : runs.place(position);
  }

  /// Returns the position of the newest version up to `revision`, or -1 if there is none.
  int newestUpTo(long revision) {
    return runs.isEmpty()
        ? OlderVersions.newestUpTo(versions, versions.length / 2, revision)
        : runs.newestUpTo(revision);
  }

  /// The same versions without the `count` oldest ones, of which there are more.
  VersionRuns without(int count) {
    return runs.isEmpty()
        ? VersionRuns.NONE.with(Arrays.copyOfRange(versions, 2 * count, versions.length))
        : runs.without(count);
  }

  @Override
  long memory() {
    return MEMORY + runs.memory() + (long) Long.BYTES * versions.length;
  }
}
