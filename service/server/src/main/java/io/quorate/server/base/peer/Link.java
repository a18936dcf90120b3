package io.quorate.server.base.peer;

import io.quorate.memory.Account;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;

/// One end of a channel that delivers frames once and in order, over packets that may be lost.
///
/// Each end has a random id, and takes frames only from packets with both ids. So a member that has
/// restarted, or has forgotten the link, never executes an old packet again. Packets are sent again
/// only when the receiver reports a gap, so a slow connection carries nothing twice.
///
/// Owned by the node's thread.
final class Link {
  /// The limit for unacknowledged bytes, and so for the bytes in the queue of the peer connection.
  static final int WINDOW_BYTES = 512 << 10;

  private final boolean isCaller;
  private final long callerId;
  private long calleeId;
  private final Consumer<Packet> network;
  private final Account memory;

  private final Queue<List<Frame>> unacknowledged = new ArrayDeque<>();
  private long unacknowledgedBytes;
  private long sent;
  private boolean mayRetransmit = true;

  /// Packets that have overtaken others, by their number.
  private final Map<Long, List<Frame>> early = new TreeMap<>();

  private long received;
  private long announced;
  private long bytesSinceAcknowledgement;
  private boolean owesPacket;

  /// @param calleeId 0 at the caller's end
  Link(long callerId, long calleeId, Consumer<Packet> network, Account memory) {
    this.isCaller = calleeId == 0;
    this.callerId = callerId;
    this.calleeId = calleeId;
    this.network = network;
    this.memory = memory;
  }

  boolean owns(Packet packet) {
    return packet.callerId() == callerId
        && (packet.calleeId() == calleeId || packet.calleeId() == 0 || calleeId == 0);
  }

  boolean isEstablished() {
    return calleeId != 0;
  }

  boolean hasRoom() {
    return unacknowledgedBytes < WINDOW_BYTES;
  }

  boolean awaitsAcknowledgement() {
    return !unacknowledged.isEmpty();
  }

  void send(List<Frame> frames) {
    unacknowledged.add(frames);
    countUnacknowledged(memoryOf(frames));
    transmit(Packet.Kind.PLAIN, ++sent, frames);
  }

  /// Asks the other end for a sign of life, and for a report of lost packets.
  void probe() {
    mayRetransmit = true;
    transmit(Packet.Kind.PROBE, sent, List.of());
  }

  /// Sends an acknowledgement if one is due and no other packet has carried it.
  void acknowledge() {
    if (owesPacket || bytesSinceAcknowledgement >= WINDOW_BYTES / 4) {
      transmit(Packet.Kind.PLAIN, sent, List.of());
    }
  }

  void receive(Packet packet, Consumer<Frame> receiver) {
    if (calleeId == 0) {
      calleeId = packet.calleeId();
    }
    owesPacket |= packet.kind() == Packet.Kind.PROBE;
    announced = Math.max(announced, packet.sequence());
    while (awaitsAcknowledgement() && sent - unacknowledged.size() < packet.acknowledged()) {
      countUnacknowledged(-memoryOf(unacknowledged.remove()));
    }
    if (packet.hasGap() && mayRetransmit) {
      retransmit();
    }
    if (!packet.frames().isEmpty()
        && packet.sequence() > received
        && early.put(packet.sequence(), packet.frames()) == null) {
      memory.add(memoryOf(packet.frames()));
    }
    for (var next = early.remove(received + 1); next != null; next = early.remove(received + 1)) {
      received++;
      long bytes = memoryOf(next);
      bytesSinceAcknowledgement += bytes;
      memory.add(-bytes);
      next.forEach(receiver);
    }
  }

  private void retransmit() {
    mayRetransmit = false;
    long sequence = sent - unacknowledged.size();
    for (List<Frame> frames : unacknowledged) {
      transmit(Packet.Kind.PLAIN, ++sequence, frames);
    }
  }

  private void transmit(Packet.Kind kind, long sequence, List<Frame> frames) {
    owesPacket &= kind == Packet.Kind.PROBE;
    bytesSinceAcknowledgement = 0;
    network.accept(
        new Packet(
            kind, isCaller, callerId, calleeId, sequence, received, announced > received, frames));
  }

  private void countUnacknowledged(long bytes) {
    unacknowledgedBytes += bytes;
    memory.add(bytes);
  }

  private static long memoryOf(List<Frame> frames) {
    long bytes = 0;
    for (Frame frame : frames) {
      bytes += frame.memory();
    }
    return bytes;
  }

  void close() {
    memory.close();
  }
}
