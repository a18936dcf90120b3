package io.quorate.runtime.snapshot;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.repair.PartSearch;
import io.quorate.runtime.UnavailableStateException;
import io.quorate.runtime.codec.PeerMessage.StatePart;
import io.quorate.runtime.codec.PeerMessage.StatePartRequest;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.replica.Replica;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/// Answers members that miss a part of the state: with the part, that this replica has given it up,
/// or that it may still get it.
///
/// Owned by the node's thread.
public final class PartSender {
  /// A member asks for one part after the other, and again for the first. So it must not be
  /// forgotten meanwhile.
  private static final int QUESTIONS_MAX = 10_000;

  private final Replica<?, ?> replica;
  private final Node node;
  private final Snapshots snapshots;
  private final PartSearch search;

  /// What this replica could not answer, and how much it had applied when it was first asked.
  private final Map<Question, Long> missed = new LinkedHashMap<>();

  PartSender(Replica<?, ?> replica, Node node, Snapshots snapshots, PartSearch search) {
    this.replica = replica;
    this.node = node;
    this.snapshots = snapshots;
    this.search = search;
  }

  /// The answer says how much was applied when the part was read.
  public void requested(NodeId from, StatePartRequest request) {
    replica.betweenCommands(() -> read(from, request));
  }

  private void read(NodeId from, StatePartRequest request) {
    Callable<Bytes> reader;
    try {
      reader = replica.stateMachine.part(request.question());
    } catch (UnavailableStateException _) {
      answer(from, request, 0, Bytes.EMPTY);
      return;
    }
    long applied = replica.state.appliedIndex();
    long takenBefore = search.partsTaken();
    node.background(
        () -> ifAvailable(reader),
        found -> {
          boolean isFinal =
              found.isPresent()
                  && (!found.get().isEmpty()
                      || (giveUp(request.question(), applied) && search.saysLacking(takenBefore)));
          answer(from, request, isFinal ? applied : 0, found.orElse(Bytes.EMPTY));
        });
  }

  private static Optional<Bytes> ifAvailable(Callable<Bytes> part) throws Exception {
    try {
      return Optional.of(part.call());
    } catch (UnavailableStateException _) {
      return Optional.empty();
    }
  }

  /// @param applied 0 if this replica may get the part with its log, or read it after a restart
  private void answer(NodeId to, StatePartRequest request, long applied, Bytes part) {
    node.outbox.send(to, new StatePart(replica.group, request.number(), applied, part));
  }

  /// Begins to make it durable that this replica lacks a part.
  ///
  /// @return whether that is durable already
  private boolean giveUp(Bytes text, long applied) {
    Question question = Question.of(text);
    if (missed.size() >= QUESTIONS_MAX && !missed.containsKey(question)) {
      missed.remove(missed.keySet().iterator().next());
    }
    long missedAt = missed.computeIfAbsent(question, _ -> applied);
    snapshots.cover(missedAt);
    return snapshots.covers(missedAt);
  }
}
