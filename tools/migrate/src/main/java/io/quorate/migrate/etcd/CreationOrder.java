package io.quorate.migrate.etcd;

import io.quorate.bytes.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.WatchEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The keys with leases, in the order in which the source has created them.
///
/// A lock belongs to the client whose key was created first, and so does the leadership in an
/// election. The others wait until keys with lower create revisions are deleted. So the target must
/// create such keys in the same order, and each with a revision of its own. Nearly all other keys
/// have no lease, and can be copied in any order, many at once.
final class CreationOrder {
  /// @param created the create revision at the source
  /// @param copied the create revision at the target; 0 if the key does not exist there
  record Leased(Bytes key, long created, long copied) {}

  private final List<Leased> all = new ArrayList<>();

  /// Adds a range.
  ///
  /// @param wanted the keys of the source, in the order of keys
  /// @param present those of the target
  void add(List<KeyValue> wanted, List<KeyValue> present) {
    int next = 0;
    for (KeyValue each : wanted) {
      while (next < present.size() && present.get(next).key().compareTo(each.key()) < 0) {
        next++;
      }
      if (each.lease() != 0) {
        boolean exists = next < present.size() && present.get(next).key().equals(each.key());
        all.add(
            new Leased(
                each.key(),
                each.createRevision(),
                exists ? present.get(next).createRevision() : 0));
      }
    }
  }

  /// The keys that the target has to create after all others. Those that exist there have to be
  /// deleted before. Keys that the source has created together are together.
  List<List<Leased>> toCreate() {
    all.sort(Comparator.comparingLong(Leased::created));
    List<List<Leased>> groups = new ArrayList<>();
    long last = 0; // the highest revision at the target
    for (int first = 0, end; first < all.size(); first = end) {
      end = first + 1;
      while (end < all.size() && all.get(end).created() == all.get(first).created()) {
        end++;
      }
      List<Leased> group = all.subList(first, end);
      long before = last;
      if (!groups.isEmpty() || group.stream().anyMatch(each -> each.copied() <= before)) {
        groups.add(group);
      }
      last = Math.max(last, group.stream().mapToLong(Leased::copied).max().orElse(0));
    }
    return groups;
  }

  /// Whether a change creates a key with a lease.
  static boolean matters(WatchEvent change) {
    return change instanceof WatchEvent.Put put
        && put.keyValue().lease() != 0
        && put.keyValue().createRevision() == put.keyValue().modRevision();
  }
}
