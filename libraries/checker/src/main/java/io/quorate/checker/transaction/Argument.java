package io.quorate.checker.transaction;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Claims that one moment comes before another one, with their reasons. A cycle of claims proves
/// that there is no order.
///
/// The moments are numbered nodes. There are few of them, so all shortest paths are computed at
/// once (Floyd and Warshall).
final class Argument {
  private static final int FAR = Integer.MAX_VALUE / 4;

  private final int size;
  private final @Nullable Claim[] claims;

  /// For each pair of nodes the number of sentences on the shortest path, and the next node on it.
  private final int[] distance;

  private final int[] next;
  private boolean stale = true;

  /// A sentence that says why one node comes before another one.
  ///
  /// @param format empty if this needs no reason
  /// @param parts of the sentence, see [Explanation#say]
  /// @param premises the claims that the reason depends on
  record Claim(int from, int to, String format, List<Object> parts, List<Claim> premises) {
    int sentences() {
      return (format.isEmpty() ? 0 : 1) + premises.stream().mapToInt(Claim::sentences).sum();
    }
  }

  Argument(int size) {
    this.size = size;
    claims = new Claim[size * size];
    distance = new int[size * size];
    next = new int[size * size];
  }

  /// Another argument with the same claims.
  Argument copy() {
    Argument copy = new Argument(size);
    System.arraycopy(claims, 0, copy.claims, 0, claims.length);
    return copy;
  }

  /// Adds a claim, unless there is one between the same nodes that needs fewer sentences.
  void add(Claim claim) {
    int index = claim.from * size + claim.to;
    Claim known = claims[index];
    if (claim.from != claim.to && (known == null || claim.sentences() < known.sentences())) {
      claims[index] = claim;
      stale = true;
    }
  }

  boolean isBefore(int from, int to) {
    findPaths();
    return distance[from * size + to] < FAR;
  }

  /// The number of sentences that prove the order of two nodes.
  int sentences(int from, int to) {
    findPaths();
    return distance[from * size + to];
  }

  /// The claims that prove the order of two nodes. None if they are the same one.
  List<Claim> path(int from, int to) {
    findPaths();
    List<Claim> path = new ArrayList<>();
    for (int node = from; node != to; node = next[node * size + to]) {
      Claim claim = claims[node * size + next[node * size + to]];
      if (claim != null) {
        path.add(claim);
      }
    }
    return path;
  }

  /// The cycle with the fewest sentences. Empty if there is none.
  List<Claim> cycle() {
    findPaths();
    @Nullable Claim best = null;
    int bestSentences = FAR;
    for (Claim claim : claims) {
      if (claim != null) {
        int sentences = claim.sentences() + distance[claim.to * size + claim.from];
        if (sentences < bestSentences) {
          best = claim;
          bestSentences = sentences;
        }
      }
    }
    if (best == null) {
      return List.of();
    }
    List<Claim> cycle = new ArrayList<>(List.of(best));
    cycle.addAll(path(best.to, best.from));
    return Collections.unmodifiableList(cycle);
  }

  private void findPaths() {
    if (!stale) {
      return;
    }
    stale = false;
    Arrays.fill(distance, FAR);
    for (int i = 0; i < size; i++) {
      distance[i * size + i] = 0;
    }
    for (Claim claim : claims) {
      if (claim != null) {
        distance[claim.from * size + claim.to] = claim.sentences();
        next[claim.from * size + claim.to] = claim.to;
      }
    }
    for (int middle = 0; middle < size; middle++) {
      for (int from = 0; from < size; from++) {
        for (int to = 0; to < size; to++) {
          int length = distance[from * size + middle] + distance[middle * size + to];
          if (length < distance[from * size + to]) {
            distance[from * size + to] = length;
            next[from * size + to] = next[from * size + middle];
          }
        }
      }
    }
  }

  /// Writes down claims. Premises come before the claims that need them.
  static void tell(List<Claim> claims, Explanation explanation) {
    Set<Claim> told = new LinkedHashSet<>();
    claims.forEach(each -> collect(each, told));
    for (Claim each : told) {
      if (!each.format.isEmpty()) {
        explanation.say(each.format, each.parts.toArray());
      }
    }
  }

  private static void collect(Claim claim, Set<Claim> told) {
    if (!told.contains(claim)) {
      claim.premises.forEach(each -> collect(each, told));
      told.add(claim);
    }
  }
}
