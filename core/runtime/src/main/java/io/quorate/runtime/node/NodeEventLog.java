package io.quorate.runtime.node;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.event.EventNames;
import io.quorate.runtime.event.NodeEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.KeyValuePair;
import org.slf4j.spi.LoggingEventBuilder;

/// Writes a node's events to its application log, with structured fields.
///
/// When a node fails, all groups that it has led lose their leader, perhaps thousands. So if the
/// same happens to many groups within a second, only the first few have a line each, and the others
/// are counted.
///
/// Owned by the node's thread.
public final class NodeEventLog {
  private static final Logger LOG = LoggerFactory.getLogger("io.quorate.runtime.LiveNode");
  private static final String GROUP = "group";
  private static final int LINES_MAX = 5;
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private record Line(String text, List<KeyValuePair> fields) {
    static Line of(String text, KeyValuePair... fields) {
      return new Line(text, List.of(fields));
    }
  }

  private final BiConsumer<Duration, Runnable> later;

  /// To how many groups the same has happened since the period began. No period is under way while
  /// this is empty.
  private final Map<Line, Integer> counts = new LinkedHashMap<>();

  private EventNames names = EventNames.NONE;

  /// @param later runs something on the node's thread after a delay
  public NodeEventLog(BiConsumer<Duration, Runnable> later) {
    this.later = later;
  }

  /// Adds these names to lines from now on, each in a field of its own, such as `leaderName`.
  public void useNames(EventNames known) {
    names = known;
  }

  public void tell(NodeEvent what) {
    switch (what) {
      case NodeEvent.PeerConnected(var peer) ->
          write(Line.of("connected to peer", field("peer", peer)));
      case NodeEvent.PeerDisconnected(var peer) ->
          write(Line.of("lost the connection to peer", field("peer", peer)));
      case NodeEvent.DiskFull _ ->
          LOG.error("the disk is full: this node rejects writes until there is space");
      case NodeEvent.DiskSpaceFreed _ -> LOG.info("the disk has space again");
      case NodeEvent.DiskStalled _ -> LOG.warn("the disk is stalled: a write takes very long");
      case NodeEvent.DiskResumed(var stalledFor) ->
          LOG.warn("the disk was stalled for {} ms", stalledFor.toMillis());
      case NodeEvent.LeaderElected(var group, var epoch, var leader) ->
          tell(group, Line.of("leader elected", field("leader", leader)), field("epoch", epoch));
      case NodeEvent.LeaderLost(var group, var epoch, var former) ->
          tell(group, Line.of("leader lost", field("former", former)), field("epoch", epoch));
      case NodeEvent.MembersChanged(var group, var index, var members) ->
          tell(group, Line.of("members changed", field("members", members)), field("index", index));
      case NodeEvent.SnapshotTaken(var group, var index, var bytes) ->
          tell(group, Line.of("snapshot taken"), field("index", index), field("bytes", bytes));
      case NodeEvent.SnapshotSent(var group, var receiver, var index) ->
          tell(group, Line.of("snapshot sent", field("to", receiver)), field("index", index));
      case NodeEvent.SnapshotInstalled(var group, var index) ->
          tell(group, Line.of("snapshot installed"), field("index", index));
      case NodeEvent.ReplicasConsistent(var group, var index) ->
          tell(group, Line.of("replicas agree again"), field("index", index));
      // Others say so, or it shows in what follows.
      case NodeEvent.ReplicasDiverged _,
          NodeEvent.QuorumSlow _,
          NodeEvent.EpochChanged _,
          NodeEvent.LeaderTransferStarted _,
          NodeEvent.LeaderTransferEnded _,
          NodeEvent.GroupHosted _,
          NodeEvent.GroupDropped _ -> {}
    }
  }

  /// @param alike what may be the same for many groups
  /// @param own what differs between groups
  private void tell(long group, Line alike, KeyValuePair... own) {
    if (counts.isEmpty()) {
      later.accept(PERIOD, this::countOthers);
    }
    if (counts.merge(alike, 1, Integer::sum) <= LINES_MAX) {
      List<KeyValuePair> fields = new ArrayList<>(List.of(field(GROUP, group)));
      fields.addAll(alike.fields);
      fields.addAll(List.of(own));
      write(new Line(alike.text, fields));
    }
  }

  private void countOthers() {
    counts.forEach((alike, count) -> {
      if (count > LINES_MAX) {
        List<KeyValuePair> fields = new ArrayList<>(List.of(field("groups", count - LINES_MAX)));
        fields.addAll(alike.fields);
        write(new Line(alike.text + " in other groups, too", fields));
      }
    });
    counts.clear();
  }

  private void write(Line line) {
    LoggingEventBuilder event = LOG.atInfo();
    for (KeyValuePair field : line.fields) {
      event = event.addKeyValue(field.key, field.value);
      Optional<KeyValuePair> name = name(field);
      if (name.isPresent()) {
        event = event.addKeyValue(name.get().key, name.get().value);
      }
    }
    event.log(line.text);
  }

  private Optional<KeyValuePair> name(KeyValuePair field) {
    return switch (field.value) {
      case NodeId node -> names.node(node).map(name -> field(field.key + "Name", name));
      case Configuration configuration ->
          Optional.of(
                  configuration.members().stream()
                      .flatMap(node -> names.node(node).stream())
                      .collect(Collectors.joining(",")))
              .filter(several -> !several.isEmpty())
              .map(several -> field("memberNames", several));
      case Long group when field.key.equals(GROUP) ->
          names.group(group).map(name -> field("groupName", name));
      default -> Optional.empty();
    };
  }

  private static KeyValuePair field(String name, Object value) {
    return new KeyValuePair(name, value);
  }
}
