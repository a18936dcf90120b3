package io.quorate.server.service.usage;

import com.google.protobuf.ByteString;
import io.quorate.api.usage.UsageEntry;
import io.quorate.bytes.Bytes;
import io.quorate.kv.state.KeyUsage;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/// The sums of a key or a prefix. They must not change while the node is in a sorted set.
final class UsageNode {
  static final int NAME_BYTES_MAX = 512;

  /// A node precedes its descendants, since it is at least as large and was created earlier.
  static final Comparator<UsageNode> BY_BYTES =
      descending(node -> node.liveBytes + node.historyBytes);

  static final Comparator<UsageNode> BY_LIVE_BYTES = descending(node -> node.liveBytes);
  static final Comparator<UsageNode> BY_OLD_VERSIONS = descending(node -> node.oldVersions);

  private final UsageEntry.Kind kind;
  private final Bytes truncatedName;
  private final int nameLength;
  private final long sequence;
  private final NavigableSet<UsageNode> children = new TreeSet<>(BY_BYTES);
  private long keys;
  private long liveBytes;
  private long oldVersions;
  private long historyBytes;

  /// @param sequence greater than that of all earlier nodes
  UsageNode(UsageEntry.Kind kind, Bytes name, long sequence) {
    this.kind = kind;
    this.nameLength = name.length();
    this.truncatedName = Bytes.wrap(name.slice(0, Math.min(nameLength, NAME_BYTES_MAX)).toArray());
    this.sequence = sequence;
  }

  private static Comparator<UsageNode> descending(ToLongFunction<UsageNode> figure) {
    return Comparator.comparingLong(figure).reversed().thenComparingLong(node -> node.sequence);
  }

  int nameLength() {
    return nameLength;
  }

  /// The children that are listed, which the caller may change.
  NavigableSet<UsageNode> children() {
    return children;
  }

  boolean isEmpty() {
    return liveBytes + historyBytes == 0;
  }

  void add(KeyUsage key) {
    keys += key.isLive() && kind != UsageEntry.Kind.ZNODE_METADATA ? 1 : 0;
    liveBytes += key.liveBytes();
    oldVersions += key.oldVersions();
    historyBytes += key.historyBytes();
  }

  void add(UsageNode child) {
    keys += child.keys;
    liveBytes += child.liveBytes;
    oldVersions += child.oldVersions;
    historyBytes += child.historyBytes;
  }

  UsageEntry toMessage() {
    return UsageEntry.newBuilder()
        .setKind(kind)
        .setName(ByteString.copyFrom(truncatedName.asBuffer()))
        .setTruncated(nameLength > NAME_BYTES_MAX)
        .setKeys(keys)
        .setLiveBytes(liveBytes)
        .setOldVersions(oldVersions)
        .setHistoryBytes(historyBytes)
        .addAllChildren(children.stream().map(UsageNode::toMessage).toList())
        .build();
  }
}
