package io.quorate.runtime.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Parcel;
import io.quorate.net.Lane;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.TakeOver;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.Heartbeat;
import io.quorate.protocol.raft.RaftMessage.NewerTerm;
import io.quorate.protocol.raft.RaftMessage.Quiesce;
import io.quorate.protocol.raft.RaftMessage.TimeoutNow;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.Forward;
import io.quorate.runtime.codec.PeerMessage.ForwardRefused;
import io.quorate.runtime.codec.PeerMessage.SnapshotBlock;
import io.quorate.runtime.port.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OutgoingFramesTest {
  private static final NodeId PEER = new NodeId(2);

  /// From this length on, commands have an origin that may not overtake others.
  private static final int LONG = 100_000;

  private final List<Parcel> frames = new ArrayList<>();
  private final List<String> notSent = new ArrayList<>();
  private boolean connected = true;
  private boolean backlogged;
  private final List<Parcel> urgent = new ArrayList<>();
  private final List<Parcel> shortFrames = new ArrayList<>();
  private final List<Parcel> bulk = new ArrayList<>();
  private final OutgoingFrames outgoing =
      new OutgoingFrames(PEER, new Link(), (group, ids) -> notSent.add(group + ": " + ids));

  private final class Link implements Ports.Network {
    @Override
    public boolean send(NodeId to, Parcel frame) {
      assertThat(to).isEqualTo(PEER);
      if (connected) {
        frames.add(frame);
      }
      return connected;
    }

    @Override
    public boolean send(NodeId to, Parcel frame, Lane lane) {
      return switch (lane) {
        case URGENT -> urgent.add(frame);
        case SHORT -> connected && shortFrames.add(frame);
        case LONG -> send(to, frame);
        case BULK -> connected && bulk.add(frame);
      };
    }

    @Override
    public boolean isBacklogged(NodeId to) {
      return backlogged;
    }
  }

  /// Reads and elections would wait for all entries that are under way.
  @Test
  void heartbeats_overtake_what_waits_for_a_slow_link() {
    PeerMessage heartbeat = new PeerMessage.Protocol(1, new Heartbeat(3, 7, 0));
    PeerMessage quiesce = new PeerMessage.Protocol(1, new Quiesce(3, EntryId.NONE));
    backlogged = true;
    outgoing.add(forward(2, 1, LONG));
    outgoing.add(heartbeat);
    outgoing.add(quiesce);
    outgoing.flush();
    assertThat(urgent).hasSize(1);
    assertThat(PeerCodec.decode(urgent.getFirst())).containsExactly(heartbeat);
    assertThat(PeerCodec.decode(frames.getFirst())).containsExactly(forward(2, 1, LONG), quiesce);
  }

  /// The renewals of many leases take megabytes, and are repeated.
  @Test
  void heartbeats_do_not_wait_for_notices() {
    PeerMessage heartbeat = new PeerMessage.Protocol(1, new Heartbeat(3, 7, 0));
    backlogged = true;
    outgoing.add(new PeerMessage.Notice(1, Bytes.wrap(new byte[100_000])));
    outgoing.add(heartbeat);
    outgoing.flush();
    assertThat(PeerCodec.decode(urgent.getFirst())).containsExactly(heartbeat);
    assertThat(shortFrames).hasSize(1);
  }

  /// A member that was away may need the snapshots of many groups, and its vote for the entries of
  /// others.
  @Test
  void entries_do_not_wait_for_snapshots() {
    PeerMessage block = new SnapshotBlock(1, 7, 0, Bytes.wrap(new byte[100_000]), Optional.empty());
    PeerMessage entries =
        new PeerMessage.Protocol(2, new AppendEntries(3, EntryId.NONE, List.of(), 0));
    backlogged = true;
    outgoing.add(block);
    outgoing.add(entries);
    outgoing.flush();
    assertThat(PeerCodec.decode(frames.getFirst())).containsExactly(entries);
    assertThat(PeerCodec.decode(bulk.getFirst())).containsExactly(block);
  }

  @Test
  void short_commands_overtake_long_ones_that_wait_for_a_slow_link() {
    backlogged = true;
    outgoing.add(forward(2, 1, LONG));
    outgoing.add(forward(2, 2, 10));
    outgoing.flush();
    assertThat(PeerCodec.decode(shortFrames.getFirst())).containsExactly(forward(2, 2, 10));
    assertThat(PeerCodec.decode(frames.getFirst())).containsExactly(forward(2, 1, LONG));

    connected = false;
    outgoing.add(forward(2, 3, 10));
    outgoing.flush();
    assertThat(notSent).containsExactly("2: [63:3]");
  }

  /// The leader would ignore the earlier one: it takes the commands of one origin in order.
  @Test
  void short_commands_stay_in_order_if_the_link_becomes_slow_meanwhile() {
    outgoing.add(forward(1, 1, 10));
    backlogged = true;
    outgoing.add(forward(1, 2, 10));
    outgoing.flush();
    assertThat(shortFrames).isEmpty();
    assertThat(PeerCodec.decode(frames.getFirst()))
        .containsExactly(forward(1, 1, 10), forward(1, 2, 10));
  }

  /// The leader waits for an election timeout only, and a later request would depose it. A target
  /// that lacks entries needs them first.
  @Test
  void a_leadership_transfer_overtakes_entries_if_the_target_needs_none() {
    backlogged = true;
    outgoing.add(new PeerMessage.Protocol(1, new TimeoutNow(3, true)));
    outgoing.add(new PeerMessage.Protocol(2, new TimeoutNow(3, false)));
    outgoing.add(new PeerMessage.Protocol(3, new TakeOver(new Ballot(3, PEER), true)));
    outgoing.add(new PeerMessage.Protocol(4, new TakeOver(new Ballot(3, PEER), false)));
    outgoing.flush();
    assertThat(PeerCodec.decode(urgent.getFirst()))
        .extracting(message -> ((PeerMessage.OfGroup) message).group())
        .containsExactly(1L, 3L);
    assertThat(PeerCodec.decode(frames.getFirst())).hasSize(2);
  }

  @Test
  void messages_of_one_run_leave_in_one_frame_in_order() {
    List<PeerMessage> messages =
        List.of(
            new PeerMessage.Protocol(1, new NewerTerm(3)),
            forward(2, 1, 10),
            new ForwardRefused(1, List.of(new RequestId(5, 6)), false),
            new PeerMessage.Protocol(2, new NewerTerm(4)));
    messages.forEach(outgoing::add);
    assertThat(frames).isEmpty();
    outgoing.flush();
    assertThat(frames).hasSize(1);
    assertThat(PeerCodec.decode(frames.getFirst())).isEqualTo(messages);
  }

  @Test
  void no_empty_frame_is_sent() {
    outgoing.flush();
    outgoing.add(new PeerMessage.Protocol(1, new NewerTerm(3)));
    outgoing.flush();
    outgoing.flush();
    assertThat(frames).hasSize(1);
  }

  @Test
  void a_large_frame_leaves_before_the_end_of_the_run() {
    for (long sequence = 1; sequence <= 10; sequence++) {
      outgoing.add(forward(1, sequence, 1 << 20));
    }
    assertThat(frames).hasSize(10);
    outgoing.flush();
    assertThat(frames).hasSize(10);
    assertThat(frames.stream().flatMap(frame -> PeerCodec.decode(frame).stream())).hasSize(10);
  }

  /// They can be submitted again, by this node only, and only because they were certainly not sent.
  @Test
  void commands_in_a_frame_that_was_not_sent_are_returned() {
    connected = false;
    outgoing.add(forward(1, 7, 10));
    outgoing.add(new PeerMessage.Protocol(1, new NewerTerm(3)));
    outgoing.add(forward(2, 8, 10));
    outgoing.flush();
    assertThat(notSent).containsExactly("1: [63:7]", "2: [63:8]");

    connected = true;
    outgoing.add(forward(1, 9, 10));
    outgoing.flush();
    assertThat(notSent).as("those that left are not").hasSize(2);
  }

  private static Forward forward(long group, long sequence, int bytes) {
    Content.Command command =
        new Content.Command(
            new RequestId(bytes < LONG ? 99 : 98, sequence), Bytes.wrap(new byte[bytes]));
    return new Forward(group, 1, List.of(command));
  }
}
