package io.quorate.server.base.peer;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Consumer;

/// The calls at one end of a [Link]. They take turns frame by frame, and end together when the
/// other member is silent.
///
/// A call is sent only to a member that was heard a moment ago; otherwise a probe goes first. So a
/// call to a dead member is refused, and its outcome is not unknown. Silence is counted in ticks,
/// so that a pause of this process is not blamed on the other.
///
/// Owned by the node's thread.
final class LinkCalls {
  static final int TICKS_PER_ELECTION_TIMEOUT = 5;

  private static final int FRESH_TICKS = 2;
  private static final int UNREACHABLE_TICKS = TICKS_PER_ELECTION_TIMEOUT;
  private static final int LOST_TICKS = 2 * TICKS_PER_ELECTION_TIMEOUT;
  private static final int IDLE_TICKS = 30 * TICKS_PER_ELECTION_TIMEOUT;

  private final Link link;
  private final Map<Long, CallEnd> calls = new LinkedHashMap<>();
  private final SequencedSet<CallEnd> turns = new LinkedHashSet<>();

  /// The calls that wait for a sign of life.
  private final SequencedSet<CallEnd> held = new LinkedHashSet<>();

  private int ticksSinceHeard;
  private int unansweredProbes;
  private boolean isProbeRequested;

  LinkCalls(Link link) {
    this.link = link;
  }

  boolean owns(Packet packet) {
    return link.owns(packet);
  }

  void add(CallEnd call) {
    calls.put(call.number(), call);
    call.onOutput(() -> turns.add(call));
  }

  /// @param opened gets the first frame of each new call
  void receive(Packet packet, Consumer<Frame> opened) {
    if (packet.kind() != Packet.Kind.PROBE) { // a member that hears nothing still probes
      ticksSinceHeard = 0;
      unansweredProbes = 0;
      turns.addAll(held);
      held.clear();
    }
    link.receive(
        packet,
        frame -> {
          CallEnd call = calls.get(frame.call());
          if (call != null) {
            call.receive(frame);
          } else if (frame.kind() == Frame.Kind.OPEN) {
            opened.accept(frame);
          }
        });
  }

  /// Sends as many frames as the window of the link allows.
  void flush() {
    while (!turns.isEmpty() && link.hasRoom()) {
      List<Frame> frames = takeFrames();
      if (!frames.isEmpty()) {
        link.send(frames);
      }
    }
    link.acknowledge();
  }

  private List<Frame> takeFrames() {
    List<Frame> frames = new ArrayList<>();
    for (int bytes = 0; bytes < Frame.CONTENT_BYTES_MAX && !turns.isEmpty(); ) {
      CallEnd call = turns.removeFirst();
      if (!call.hasOutput()) {
        forgetIfEnded(call);
      } else if (call.isKnownToPeer() || (link.isEstablished() && ticksSinceHeard < FRESH_TICKS)) {
        frames.add(call.takeFrame());
        bytes += frames.getLast().memory();
        turns.add(call);
      } else if (held.add(call) && held.size() == 1) {
        link.probe();
      }
    }
    return frames;
  }

  private void forgetIfEnded(CallEnd call) {
    if (call.hasEnded()) {
      calls.remove(call.number());
      held.remove(call);
      call.release();
    }
  }

  void holdNewCalls() {
    ticksSinceHeard = Math.max(ticksSinceHeard, FRESH_TICKS);
  }

  void requestProbe() {
    isProbeRequested = true;
  }

  void tick() {
    ticksSinceHeard++;
    if (!calls.isEmpty() || link.awaitsAcknowledgement() || isProbeRequested) {
      isProbeRequested = false;
      unansweredProbes++;
      link.probe();
    } else {
      // The member may return unnoticed, so the probe of the next call gets a whole tick.
      unansweredProbes = Math.min(unansweredProbes, UNREACHABLE_TICKS - 1);
    }
    if (unansweredProbes > UNREACHABLE_TICKS) {
      unsentCalls().forEach(CallEnd::losePeer);
    }
  }

  boolean isSuspected() {
    return unansweredProbes > FRESH_TICKS;
  }

  /// Whether the other member is lost, or the link has not been needed for long.
  boolean hasExpired() {
    return unansweredProbes > LOST_TICKS || (calls.isEmpty() && ticksSinceHeard > IDLE_TICKS);
  }

  private List<CallEnd> unsentCalls() {
    return calls.values().stream().filter(call -> !call.isKnownToPeer()).toList();
  }

  /// Ends the calls that the other member may know, and returns the others.
  List<CallEnd> close() {
    link.close();
    calls.values().stream().filter(CallEnd::isKnownToPeer).forEach(CallEnd::losePeer);
    return unsentCalls();
  }
}
