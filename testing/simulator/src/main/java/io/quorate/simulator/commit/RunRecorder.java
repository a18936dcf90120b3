package io.quorate.simulator.commit;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.simulator.event.EventQueue;
import io.quorate.simulator.event.Trace;
import io.quorate.simulator.event.TraceEvent;
import io.quorate.simulator.event.TraceEvent.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Records a run: its trace, its cost, and the facts that the rules of atomic commit are checked
/// against.
final class RunRecorder {
  private final EventQueue queue;
  private final Trace trace;
  private final List<AtomicCommitRules.Decision> decisions = new ArrayList<>();
  private final Set<NodeId> yes = new TreeSet<>();
  private final List<String> damages = new ArrayList<>();
  private final List<String> stops = new ArrayList<>();
  private CommitResult.Cost cost = CommitResult.Cost.NONE;
  private CommitResult.Cost untilKnown = CommitResult.Cost.NONE;
  private CommitResult.Cost untilEnded = CommitResult.Cost.NONE;
  private long lastProgress;
  private Optional<Consumer<TraceEvent>> observer = Optional.empty();

  /// @param complete whether to record a trace
  RunRecorder(EventQueue queue, boolean complete) {
    this.queue = queue;
    this.trace = new Trace(queue, complete);
  }

  /// Tells this observer of each event.
  void observe(Consumer<TraceEvent> other) {
    observer = Optional.of(other);
    trace.listen((at, since, kind, node, peer, text) ->
        other.accept(new TraceEvent(at, since, kind, node, peer, text.get())));
  }

  /// The caller asks for the transaction. Only observers are told.
  void begin(NodeId coordinator) {
    observer.ifPresent(each ->
        each.accept(
            new TraceEvent(0, 0, Kind.CLIENT, coordinator.value(), 0, "is asked to commit")));
  }

  /// Adds an event to the trace. Its text consists of these parts.
  void event(Kind kind, NodeId node, Object... parts) {
    trace.add(kind, node.value(), 0, () -> join(parts));
  }

  /// Adds an event that is more than a retry.
  void progress(Kind kind, NodeId node, Object... parts) {
    lastProgress = queue.now();
    event(kind, node, parts);
  }

  /// Adds the arrival or the loss of a message.
  void message(Kind kind, CommitNetwork.Packet packet, long sent) {
    trace.message(kind, sent, packet.link(), 0, () -> packet.step() + packet.content());
  }

  private static String join(Object... parts) {
    return Stream.of(parts).map(Object::toString).collect(Collectors.joining());
  }

  void countMessage() {
    spend(1, 0, 0);
  }

  void countForcedWrite() {
    spend(0, 1, 0);
  }

  /// Counts an entry of the decision log.
  void countEntry() {
    spend(0, 0, 1);
  }

  private void spend(long messages, long forcedWrites, long entries) {
    cost =
        new CommitResult.Cost(
            cost.messages() + messages,
            cost.forcedWrites() + forcedWrites,
            cost.entries() + entries,
            queue.now());
  }

  void votedYes(NodeId participant) {
    yes.add(participant);
  }

  void decided(NodeId process, CommitOutcome outcome) {
    decisions.add(new AtomicCommitRules.Decision(process, outcome));
    if (process.equals(CommitProtocol.COORDINATOR) && untilKnown.equals(CommitResult.Cost.NONE)) {
      spend(0, 0, 0);
      untilKnown = cost;
    }
  }

  /// A process has finished its part of the transaction.
  void done() {
    spend(0, 0, 0);
    untilEnded = cost;
  }

  void damaged(NodeId process, Object how) {
    damages.add(process + ": " + how);
  }

  void stopped(String why) {
    stops.add(why);
  }

  List<TraceEvent> trace() {
    return trace.events();
  }

  List<AtomicCommitRules.Decision> decisions() {
    return decisions;
  }

  Set<NodeId> yes() {
    return yes;
  }

  List<String> damages() {
    return damages;
  }

  List<String> stops() {
    return stops;
  }

  CommitResult.Cost untilKnown() {
    return untilKnown;
  }

  CommitResult.Cost untilEnded() {
    return untilEnded;
  }

  /// The time of the last event that was more than a retry.
  long lastProgress() {
    return lastProgress;
  }
}
