package io.quorate.cli.usage;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.api.usage.UsageEntry;
import io.quorate.api.usage.UsageGrpc;
import io.quorate.api.usage.UsageRequest;
import io.quorate.api.usage.UsageResponse;
import io.quorate.api.usage.UsageSummary;
import io.quorate.bytes.Bytes;
import io.quorate.cli.BinaryText;
import io.quorate.client.EtcdClient;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What takes the space below a prefix: the JSON of `quorate du`. `usage.proto` defines the
/// figures.
///
/// @param quotaBytes 0 if the keyspace has no quota, and for a backup
public record SpaceUsage(
    long revision,
    long compactRevision,
    long quotaBytes,
    Entry root,
    List<Entry> largestKeys,
    List<Entry> mostRewrittenKeys) {

  /// @param kind `prefix`, `key`, `znode_metadata`, or `other` for the sum of the children that are
  ///   not listed. The last two have an empty name
  /// @param name the whole key or prefix, unless it is truncated
  /// @param children the largest first, and `other` last. If there are any, they add up to this
  ///   entry
  public record Entry(
      String kind,
      String name,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String nameBase64,
      boolean truncated,
      long keys,
      long liveBytes,
      long oldVersions,
      long historyBytes,
      List<Entry> children) {

    long bytes() {
      return liveBytes + historyBytes;
    }
  }

  /// Measures the keyspace of a client. An interrupt cancels the measurement, also on the server.
  ///
  /// @throws io.quorate.client.EtcdException if no member answers, or with an error
  public static SpaceUsage measure(
      EtcdClient client, UsageRequest request, Consumer<UsageResponse> progress) {
    return of(
        client.readWithProgress(UsageGrpc.getMeasureMethod(), request, progress).getSummary());
  }

  static SpaceUsage of(UsageSummary summary) {
    return new SpaceUsage(
        summary.getRevision(),
        summary.getCompactRevision(),
        summary.getQuotaBytes(),
        entry(summary.getRoot()),
        entries(summary.getLargestKeysList()),
        entries(summary.getMostRewrittenKeysList()));
  }

  private static List<Entry> entries(List<UsageEntry> messages) {
    return messages.stream().map(SpaceUsage::entry).toList();
  }

  private static Entry entry(UsageEntry message) {
    Bytes name = Bytes.wrap(message.getName().toByteArray());
    return new Entry(
        message.getKind().name().toLowerCase(Locale.ROOT),
        name.toUtf8(),
        BinaryText.base64(name),
        message.getTruncated(),
        message.getKeys(),
        message.getLiveBytes(),
        message.getOldVersions(),
        message.getHistoryBytes(),
        children(message));
  }

  private static List<Entry> children(UsageEntry parent) {
    List<Entry> listed = entries(parent.getChildrenList());
    Entry other =
        new Entry(
            "other",
            "",
            null,
            false,
            unlisted(parent, UsageEntry::getKeys),
            unlisted(parent, UsageEntry::getLiveBytes),
            unlisted(parent, UsageEntry::getOldVersions),
            unlisted(parent, UsageEntry::getHistoryBytes),
            List.of());
    return listed.isEmpty() || other.bytes() == 0
        ? listed
        : Stream.concat(listed.stream(), Stream.of(other)).toList();
  }

  private static long unlisted(UsageEntry parent, ToLongFunction<UsageEntry> figure) {
    return figure.applyAsLong(parent) - parent.getChildrenList().stream().mapToLong(figure).sum();
  }
}
