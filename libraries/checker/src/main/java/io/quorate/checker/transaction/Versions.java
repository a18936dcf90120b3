package io.quorate.checker.transaction;

import io.quorate.checker.graph.IntList;
import io.quorate.checker.transaction.Step.Kind;
import java.util.Arrays;
import java.util.BitSet;

/// The versions of each key that follow each other directly, as far as that is known.
///
/// Lists show it. So do transactions that read a key before they write it, at all levels that
/// forbid lost updates. Versions that follow each other form a *chain*. The first chain of a key
/// begins with the initial version. The order of the other chains is open.
final class Versions {
  static final int NONE = Writes.NONE;

  private final Writes writes;
  private final Reads reads;

  /// For each version the next one of its chain.
  private final int[] next;

  /// For each key the version after the initial one.
  private final int[] afterInitial;

  /// The versions that follow another one.
  private final BitSet followers = new BitSet();

  /// For each version the first one of its chain, and for that one the last one.
  private final int[] chain;

  private final int[] last;

  /// The versions that begin open chains. Those of each key follow each other.
  private final int[] heads;

  private final int[] firstHead;

  /// For each version, and for the initial one of each key, one read of it. Each read leads to
  /// another one.
  private final int[] reader;

  private final int[] initialReader;
  private final int[] nextReader;

  /// Pairs of transactions that replaced the same version.
  private final IntList lostUpdates = new IntList();

  Versions(Writes writes, Lists lists, Reads reads) {
    this.writes = writes;
    this.reads = reads;
    int steps = writes.history.stepKey.length;
    int keys = writes.history.keys.size();
    next = Writes.none(steps);
    afterInitial = Writes.none(keys);
    reader = Writes.none(steps);
    initialReader = Writes.none(keys);
    nextReader = Writes.none(reads.size());
    for (int key = 0; key < keys; key++) {
      followList(key, lists.appends(key));
    }
    for (int read = 0; read < reads.size(); read++) {
      addReader(read);
    }
    followReads();
    firstHead = new int[keys + 1];
    heads = findHeads();
    chain = new int[steps];
    last = new int[steps];
    Arrays.fill(chain, Reads.INITIAL);
    for (int head : heads) {
      for (int version = head; version != NONE; version = next[version]) {
        chain[version] = head;
        last[head] = version;
      }
    }
  }

  /// The version that directly follows another one in its chain, or [#NONE].
  int next(int key, int version) {
    return version == Reads.INITIAL ? afterInitial[key] : next[version];
  }

  /// The first version of the chain that contains a version. [Reads#INITIAL] is the name of the
  /// chain that begins with the initial version.
  int chain(int version) {
    return chain[version];
  }

  /// The last version of an open chain.
  ///
  /// @param head its first version
  int last(int head) {
    return last[head];
  }

  /// A read of a version, or [#NONE]. The others follow by [#nextReader].
  int reader(int key, int version) {
    return version == Reads.INITIAL ? initialReader[key] : reader[version];
  }

  /// Another read of the same version, or [#NONE].
  int nextReader(int read) {
    return nextReader[read];
  }

  /// The index of the first open chain of a key. The others follow, up to that of the next key.
  int firstHead(int key) {
    return firstHead[key];
  }

  /// The version that begins an open chain.
  int head(int index) {
    return heads[index];
  }

  /// Pairs of transactions: the first one replaced a version directly, and the second one has read
  /// this version and then written the key, too.
  IntList lostUpdates() {
    return lostUpdates;
  }

  /// Whether the order of some versions of a key is open.
  boolean isOpen(int key) {
    return firstHead[key + 1] - firstHead[key] > 1;
  }

  private void followList(int key, int[] appends) {
    int before = Reads.INITIAL;
    for (int append : appends) {
      if (append != NONE && writes.lasts(append)) {
        follow(key, before, append);
        before = append;
      }
    }
  }

  private void follow(int key, int before, int version) {
    if (before == Reads.INITIAL) {
      afterInitial[key] = version;
    } else {
      next[before] = version;
    }
    followers.set(version);
  }

  private void addReader(int read) {
    int version = reads.version(read);
    if (version >= 0) {
      nextReader[read] = reader[version];
      reader[version] = read;
    } else if (version == Reads.INITIAL) {
      nextReader[read] = initialReader[reads.key(read)];
      initialReader[reads.key(read)] = read;
    }
  }

  /// If a transaction reads a version and then writes the key, its own version follows that one.
  private void followReads() {
    TransactionHistory history = writes.history;
    int[] written = Writes.none(history.keys.size());
    for (int t = 0; t < history.outcome.length; t++) {
      if (reads.first(t) == reads.first(t + 1)) {
        continue;
      }
      for (int step = history.firstStep[t]; step < history.endOfSteps[t]; step++) {
        if (history.stepKind[step] != Kind.READ) {
          written[history.stepKey[step]] = step;
        }
      }
      for (int read = reads.first(t); read < reads.first(t + 1); read++) {
        int own = written[reads.key(read)];
        if (own != NONE && writes.transactionOf[own] == t && reads.version(read) != Reads.SEVERAL) {
          replace(t, reads.key(read), reads.version(read), own);
        }
      }
    }
  }

  private void replace(int transaction, int key, int version, int own) {
    int after = next(key, version);
    if (after == NONE && !followers.get(own)) {
      follow(key, version, own);
    } else if (after != NONE && writes.transactionOf[after] != transaction) {
      lostUpdates.add(writes.transactionOf[after]);
      lostUpdates.add(transaction);
    }
  }

  private int[] findHeads() {
    TransactionHistory history = writes.history;
    IntList open = new IntList();
    for (int step = 0; step < history.stepKey.length; step++) {
      if (writes.lasts(step) && !followers.get(step)) {
        open.add(step);
        firstHead[history.stepKey[step]]++;
      }
    }
    for (int key = 1; key < firstHead.length; key++) {
      firstHead[key] += firstHead[key - 1];
    }
    int[] sorted = new int[open.size()];
    for (int i = open.size() - 1; i >= 0; i--) {
      sorted[--firstHead[history.stepKey[open.get(i)]]] = open.get(i);
    }
    return sorted;
  }
}
