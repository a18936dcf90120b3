package io.quorate.archive.write;

import io.quorate.api.archive.ClusterDescription;
import io.quorate.api.archive.DescribeClusterRequest;
import io.quorate.api.archive.DescribedKeyspace;
import io.quorate.api.archive.KeyspacePosition;
import io.quorate.api.archive.ReadPositionRequest;
import io.quorate.archive.format.Entry;
import io.quorate.client.EtcdException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Reads the positions of keyspaces, and remembers those of keyspaces that rest. A read wakes a
/// group, whereas one description confirms all positions whose rest marks have not changed.
/// Thread-safe.
final class Positions {
  /// @param restMark of a description that has ended before the read began
  private record Known(long restMark, ReadPositionRequest request, KeyspacePosition position) {}

  private final Members members;
  private final long timeline;
  private final Function<Entry, ReadPositionRequest> requests;

  // By group.
  private final Map<Long, Known> known = new ConcurrentHashMap<>();
  private volatile Map<Long, Long> restMarks = Map.of();

  Positions(Members members, long timeline, Function<Entry, ReadPositionRequest> requests) {
    this.members = members;
    this.timeline = timeline;
    this.requests = requests;
  }

  /// A replica keeps changes that the archive lacks only while it is read, so such a position is
  /// not remembered.
  KeyspacePosition read(Entry keyspace, boolean holdsTransactions) {
    Long restMark = restMarks.get(keyspace.group());
    ReadPositionRequest request =
        requests.apply(keyspace).toBuilder().setHoldTransactions(holdsTransactions).build();
    known.remove(keyspace.group());
    KeyspacePosition position = members.position(keyspace, request);
    if (restMark != null && position.getRevision() == request.getArchivedRevision()) {
      known.put(keyspace.group(), new Known(restMark, request, position));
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
    known.keySet().retainAll(marks.keySet());
    Map<Long, KeyspacePosition> confirmed = new HashMap<>();
    for (Entry keyspace : keyspaces) {
      Known last = known.get(keyspace.group());
      Long mark = marks.get(keyspace.group());
      if (last != null && mark != null && mark == last.restMark) {
        if (last.request.equals(requests.apply(keyspace))) {
          confirmed.put(keyspace.group(), last.position);
        }
      }
    }
    return confirmed;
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
