package io.quorate.archive.write;

import io.quorate.api.archive.ClusterDescription;
import io.quorate.api.archive.DescribeClusterRequest;
import io.quorate.api.archive.DescribedKeyspace;
import io.quorate.api.archive.KeyspacePosition;
import io.quorate.api.archive.ReadPositionRequest;
import io.quorate.archive.format.Entry;
import io.quorate.client.EtcdException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Reads the positions of keyspaces, and remembers those of keyspaces that rest. A read wakes a
/// group, whereas one description confirms all positions whose rest marks have not changed.
/// Thread-safe.
final class Positions {
  /// @param restMark of a description that has ended before the read began
  /// @param member the one that was read. No other one keeps the next changes
  private record Known(
      long restMark, int member, ReadPositionRequest request, KeyspacePosition position) {
    /// The position also serves a request that has learnt its leases since.
    boolean answers(ReadPositionRequest next) {
      return request.equals(next)
          || request.toBuilder()
              .setKnownLeaseVersion(position.getLeaseVersion())
              .build()
              .equals(next);
    }
  }

  private final Members members;
  private final long timeline;
  private final Function<Entry, ReadPositionRequest> requests;

  // By group.
  private final Map<Long, Known> known = new ConcurrentHashMap<>();
  private volatile Map<Long, Long> restMarks = Map.of();
  private final Map<Long, Long> lastReads = new ConcurrentHashMap<>();

  private final AtomicLong readCount = new AtomicLong();

  Positions(Members members, long timeline, Function<Entry, ReadPositionRequest> requests) {
    this.members = members;
    this.timeline = timeline;
    this.requests = requests;
  }

  /// A replica keeps changes that the archive lacks only while it is read, so such a position is
  /// not remembered. Nor is one with a list of leases, which may be long.
  KeyspacePosition read(Entry keyspace, boolean holdsTransactions) {
    Long restMark = restMarks.get(keyspace.group());
    ReadPositionRequest request =
        requests.apply(keyspace).toBuilder().setHoldTransactions(holdsTransactions).build();
    known.remove(keyspace.group());
    lastReads.put(keyspace.group(), readCount.incrementAndGet());
    Members.Answer<KeyspacePosition> answer = members.position(keyspace, request);
    KeyspacePosition position = answer.value();
    if (restMark != null
        && position.getRevision() == request.getArchivedRevision()
        && position.getLeasesCount() == 0) {
      known.put(keyspace.group(), new Known(restMark, answer.member(), request, position));
    }
    return position;
  }

  /// The positions that a read during this call would have given, as far as they are known without
  /// one; by group.
  Map<Long, KeyspacePosition> confirm(List<Entry> keyspaces) {
    if (keyspaces.isEmpty()) {
      return Map.of();
    }
    Map<Long, Long> marks = readRestMarks();
    restMarks = marks;

    Map<Long, KeyspacePosition> confirmed = new HashMap<>();
    for (Entry keyspace : keyspaces) {
      Known last = known.get(keyspace.group());
      Long mark = marks.get(keyspace.group());
      if (last != null && mark != null && mark == last.restMark) {
        if (last.member == members.memberOf(keyspace.group())
            && last.answers(requests.apply(keyspace))) {
          confirmed.put(keyspace.group(), last.position);
        }
      }
    }
    return Collections.unmodifiableMap(confirmed);
  }

  boolean hasRestMark(Entry keyspace) {
    return restMarks.containsKey(keyspace.group());
  }

  /// If a round cannot read all keyspaces, the next one goes on with the others.
  Comparator<Entry> longestUnreadFirst() {
    Map<Long, Long> numbers = new HashMap<>(lastReads);
    return Comparator.comparingLong(keyspace -> numbers.getOrDefault(keyspace.group(), 0L));
  }

  /// Forgets all other groups.
  void retain(Set<Long> groups) {
    known.keySet().retainAll(groups);
    lastReads.keySet().retainAll(groups);
  }

  private Map<Long, Long> readRestMarks() {
    try {
      ClusterDescription cluster =
          members.describe(DescribeClusterRequest.newBuilder().setWithRestMarks(true).build());
      return cluster.getKeyspacesList().stream()
          .filter(each -> each.hasRestMark() && cluster.getTimeline() == timeline)
          .collect(Collectors.toMap(DescribedKeyspace::getGroup, DescribedKeyspace::getRestMark));
    } catch (EtcdException _) {
      return Map.of(); // the keyspaces may answer nevertheless
    }
  }
}
