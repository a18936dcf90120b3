package io.quorate.archive.write;

import io.quorate.api.archive.KeyspacePosition;
import io.quorate.archive.format.Entry;
import io.quorate.client.EtcdException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads the positions of all keyspaces, such that each transaction is in all of them or in none.
///
/// A keyspace is *settled* in a round of reads if it has no locks, had none at its read before the
/// round, and has prepared no transaction since. A transaction in a settled keyspace was therefore
/// decided before the round. So its other keyspaces had prepared it before the round, and if they
/// have no locks, they have finished it. A round in which all keyspaces are settled is a cut.
///
/// Without transactions, a cut takes one read of each keyspace that has changed; the others are
/// [confirmed][Positions#confirm] within the round. Keyspaces with transactions are first read
/// until they are settled, while their new transactions wait. The read of the round lets these go
/// on.
final class Cut {
  private static final int ROUNDS_MAX = 3;

  /// Thousands of reads at once would all time out. Keyspaces with a rest mark are known to have a
  /// leader, so few threads suffice, and no keyspace that hangs can take them.
  private static final int THREADS_FOR_RESTING = 64;

  private static final int THREADS_FOR_OTHERS = 1000;

  /// Held keyspaces are read at once. After a restart, all seem to have had transactions.
  private static final int HELD_MAX = 1000;

  private static final int HOLDING_READS_MAX = 12;
  private static final Duration HOLDING_READ_LIMIT = Duration.ofSeconds(1);

  /// The time in which prepared transactions may finish, before the next read.
  private static final Duration FINISH_PAUSE = Duration.ofMillis(10);

  /// @param positions by group, of the keyspaces that have answered
  /// @param time after the last of them was read
  /// @param isSettled whether no transaction is in only some of them
  /// @param isFirstRound whether all reads that settle it are those of the last cut
  record Result(
      Map<Long, KeyspacePosition> positions,
      Instant time,
      boolean isSettled,
      boolean isFirstRound) {}

  private record Mark(long number, boolean isLocked) {}

  private record Answer(KeyspacePosition position, Instant time) {}

  /// @param unsettled the groups that have answered, and are not settled
  private record Round(Map<Long, KeyspacePosition> positions, Instant time, Set<Long> unsettled) {}

  private final Host host;
  private final Positions source;
  private final Problems problems;
  private final Duration spread;
  private final Duration answerLimit;

  /// Of the last read of each group.
  private final Map<Long, Mark> marks = new HashMap<>();

  /// The groups that have had transactions during the last cut or before it.
  private Set<Long> busy = Set.of();

  /// The groups that the last round has not had to read.
  private Set<Long> resting = Set.of();

  private boolean hasReadSinceCut;

  /// @param spread the time over which the reads of a round may be spread
  /// @param answerLimit a keyspace that takes longer to answer is left out
  Cut(Host host, Positions source, Problems problems, Duration spread, Duration answerLimit) {
    this.host = host;
    this.source = source;
    this.problems = problems;
    this.spread = spread;
    this.answerLimit = answerLimit;
  }

  /// Reads some keyspaces once.
  Map<Long, KeyspacePosition> positionsOf(List<Entry> keyspaces)
      throws IOException, InterruptedException {
    hasReadSinceCut |= !keyspaces.isEmpty();
    return readAll(keyspaces, Set.of()).positions;
  }

  Result take(List<Entry> keyspaces) throws IOException, InterruptedException {
    Set<Long> groups = keyspaces.stream().map(Entry::group).collect(Collectors.toSet());
    marks.keySet().retainAll(groups);
    source.retain(groups);
    Map<Long, Mark> before = new HashMap<>(marks);
    Set<Long> held = new HashSet<>(busy);
    List<Entry> answering = keyspaces;
    for (int count = 1; ; count++) {
      boolean isFirst = count == 1 && held.isEmpty() && !hasReadSinceCut;
      settle(answering.stream().filter(entry -> held.contains(entry.group())).toList(), before);
      Round round = readAll(answering, held);
      hasReadSinceCut = false;
      if (count == ROUNDS_MAX || areStuck(round.unsettled, before)) {
        busy =
            round.positions.keySet().stream()
                .filter(group -> before.containsKey(group) && !isUnchanged(group, before))
                .limit(HELD_MAX)
                .collect(Collectors.toSet());
        return new Result(round.positions, round.time, round.unsettled.isEmpty(), isFirst);
      }
      answering = answering(answering, round);
      Stream<Long> active =
          round.positions.keySet().stream().filter(group -> !resting.contains(group));
      // A first read settles nothing, but is no sign of transactions.
      Stream<Long> suspects =
          count == 1
              ? round.unsettled.stream().filter(before::containsKey)
              : Stream.concat(round.unsettled.stream(), active);
      suspects.forEachOrdered(group -> {
        if (held.size() < HELD_MAX) {
          held.add(group);
        }
      });
    }
  }

  /// A replica begins to hold transactions after the first read, so that one settles nothing.
  private void settle(List<Entry> keyspaces, Map<Long, Mark> before)
      throws IOException, InterruptedException {
    List<Entry> answering = answering(keyspaces, hold(keyspaces));
    for (int count = 1; count < HOLDING_READS_MAX; count++) {
      Round round = hold(answering);
      if (areStuck(round.unsettled, before)) {
        return;
      }
      answering = answering(answering, round);
      host.environment().sleep(FINISH_PAUSE.toNanos());
    }
  }

  /// Whether all these groups have kept their locks since the last cut. Waiting would not help.
  private boolean areStuck(Set<Long> groups, Map<Long, Mark> before) {
    return groups.stream()
        .allMatch(group ->
            isUnchanged(group, before) && Objects.requireNonNull(marks.get(group)).isLocked);
  }

  private boolean isUnchanged(long group, Map<Long, Mark> before) {
    return Objects.equals(marks.get(group), before.get(group));
  }

  private static List<Entry> answering(List<Entry> keyspaces, Round round) {
    return keyspaces.stream().filter(entry -> round.positions.containsKey(entry.group())).toList();
  }

  private Round hold(List<Entry> keyspaces) throws IOException, InterruptedException {
    Map<Long, Answer> answers = new ConcurrentHashMap<>();
    Host.Work<Entry> ask = keyspace -> ask(keyspace, true, answers);
    return read(host.forEach(keyspaces, keyspaces.size(), ask), answers, HOLDING_READ_LIMIT);
  }

  /// Keyspaces whose transactions wait are read at once.
  private Round readAll(List<Entry> keyspaces, Set<Long> held)
      throws IOException, InterruptedException {
    Map<Long, Answer> answers = new ConcurrentHashMap<>();
    Host.Work<Entry> ask = keyspace -> ask(keyspace, false, answers);
    List<Entry> urgent = keyspaces.stream().filter(each -> held.contains(each.group())).toList();
    List<Entry> others = keyspaces.stream().filter(each -> !held.contains(each.group())).toList();
    CompletableFuture<Void> atOnce = host.forEach(urgent, urgent.size(), ask);
    Map<Long, KeyspacePosition> confirmed = source.confirm(others);
    Instant confirmedAt = host.now();
    confirmed.forEach((group, position) -> answers.put(group, new Answer(position, confirmedAt)));
    resting = confirmed.keySet();
    Map<Boolean, List<Entry>> changed =
        others.stream()
            .filter(each -> !resting.contains(each.group()))
            .sorted(source.longestUnreadFirst())
            .collect(Collectors.partitioningBy(source::hasRestMark));
    Duration limit = spread.plus(answerLimit);
    Host.Work<Entry> inTurn =
        host.within(limit, host.paced(others.size() - resting.size(), spread, ask));
    return read(
        CompletableFuture.allOf(
            atOnce,
            host.forEach(changed.getOrDefault(true, List.of()), THREADS_FOR_RESTING, inTurn),
            host.forEach(changed.getOrDefault(false, List.of()), THREADS_FOR_OTHERS, inTurn)),
        answers,
        limit);
  }

  private void ask(Entry keyspace, boolean holds, Map<Long, Answer> answers) {
    try {
      answers.put(keyspace.group(), new Answer(source.read(keyspace, holds), host.now()));
    } catch (EtcdException e) {
      problems.note(keyspace, e);
    }
  }

  private Round read(CompletableFuture<Void> reads, Map<Long, Answer> answers, Duration limit)
      throws IOException, InterruptedException {
    Instant time = host.now();
    var _ = host.await(reads, limit);
    Map<Long, KeyspacePosition> positions = new HashMap<>();
    Set<Long> unsettled = new HashSet<>();
    for (Map.Entry<Long, Answer> each : Map.copyOf(answers).entrySet()) {
      KeyspacePosition position = each.getValue().position;
      Mark mark = new Mark(position.getTransactionMark(), position.getLocked());
      if (!mark.equals(marks.put(each.getKey(), mark)) || mark.isLocked) {
        unsettled.add(each.getKey());
      }
      positions.put(each.getKey(), position);
      time = Collections.max(List.of(time, each.getValue().time));
    }
    return new Round(positions, time, unsettled);
  }
}
