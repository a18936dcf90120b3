package io.quorate.protocol.walk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Event;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The guarantees of a replicated log for its readers, with any protocol.
public final class Decisions {
  /// The committed entries, from index 1 on.
  private final List<Content> decided = new ArrayList<>();

  /// The epoch of the leader that was given the command.
  private final Map<RequestId, Long> epochs = new HashMap<>();

  /// The highest epoch whose no-op is committed.
  private long opened;

  private final Map<NodeId, Long> reported = new HashMap<>();
  private long committed;
  private long confirmedReads;

  /// The highest commit index of any server.
  public long committed() {
    return committed;
  }

  public long confirmedReads() {
    return confirmedReads;
  }

  /// The committed configurations.
  public List<Configuration> changes() {
    return decided.stream()
        .flatMap(content ->
            content instanceof Content.Membership(_, var configuration)
                ? Stream.of(configuration)
                : Stream.empty())
        .toList();
  }

  /// These inputs were given to a server. It may lead in this epoch.
  void proposed(List<Input> inputs, long epoch) {
    for (Input input : inputs) {
      if (input instanceof Input.Propose(var contents)) {
        for (Content content : contents) {
          if (content instanceof Content.Command command) {
            epochs.put(command.id(), epoch);
          }
        }
      }
    }
  }

  void known(long commitIndex) {
    committed = Math.max(committed, commitIndex);
  }

  /// The state of this server is that of a snapshot.
  void begins(NodeId server, long index) {
    assertThat(index).as("snapshot of %s", server).isLessThanOrEqualTo(committed);
    reported.put(server, index);
  }

  void crashed(NodeId server) {
    reported.remove(server);
  }

  /// If a server has applied an entry at an index, no other server applies a different one there.
  /// And no proposal of an earlier epoch follows the no-op of a later one.
  void decided(NodeId server, Event.Committed event) {
    long before = reported.getOrDefault(server, 0L);
    assertThat(event.firstIndex()).as("gaps at %s", server).isEqualTo(before + 1);
    reported.put(server, event.lastIndex());
    long index = event.firstIndex();
    for (Content content : event.contents()) {
      if (index <= decided.size()) {
        assertThat(content).as("index %d at %s", index, server).isEqualTo(at(index));
      } else {
        decided.add(content);
        checkEpoch(content);
      }
      index++;
    }
  }

  private void checkEpoch(Content content) {
    switch (content) {
      case Content.NoOp(var epoch) -> opened = Math.max(opened, epoch);
      case Content.Command command ->
          assertThat(epochs.getOrDefault(command.id(), opened))
              .as("epoch of %s, of which clients were told that it is lost", command)
              .isGreaterThanOrEqualTo(opened);
      default -> {}
    }
  }

  private Content at(long index) {
    return decided.get(Math.toIntExact(index - 1));
  }

  /// A read sees everything that was committed anywhere when it began.
  void read(long number, long index, long committedBefore) {
    confirmedReads++;
    assertThat(index).as("read %d", number).isGreaterThanOrEqualTo(committedBefore);
    assertThat(index).as("read %d: committed", number).isLessThanOrEqualTo(committed);
  }
}
