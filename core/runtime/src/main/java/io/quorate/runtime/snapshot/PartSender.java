package io.quorate.runtime.snapshot;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.UnavailableStateException;
import io.quorate.runtime.codec.PeerMessage.StatePart;
import io.quorate.runtime.codec.PeerMessage.StatePartRequest;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/// Answers members that miss a part of the state: with the part, that this replica has given it up,
/// or that it may still get it.
///
/// Owned by the node's thread.
public final class PartSender {
  /// A member asks for one part after the other, and again for the first. So the first question
  /// must not be forgotten meanwhile.
  private static final int QUESTIONS_MAX = 10_000;

  private final TransferPorts ports;

  /// For each part that this replica lacks, its applied index when the part was first requested.
  private final SequencedMap<Bytes, Long> lackingSince = new LinkedHashMap<>();

  PartSender(TransferPorts ports) {
    this.ports = ports;
  }

  /// Reads the part in the background. To be called between two commands. The response has the
  /// applied index 0 if this replica may get the part with its log, or read it after a restart.
  ///
  /// @param giveUp gets the index since which the state lacks the part. Begins to make that
  ///   durable, and returns whether the part is given up for good
  void respond(
      NodeId to,
      StatePartRequest request,
      StateMachine<?> state,
      long appliedIndex,
      LongPredicate giveUp) {
    Consumer<Optional<Bytes>> send =
        found -> {
          Bytes part = found.orElse(Bytes.EMPTY);
          boolean isFinal =
              found.isPresent()
                  && (!part.isEmpty() || giveUp.test(recordLack(request.question(), appliedIndex)));
          ports.respond(
              to,
              new StatePart(request.group(), request.number(), isFinal ? appliedIndex : 0, part));
        };
    ports.background().run(reader(state, request.question()), send);
  }

  /// As [StateMachine#part], but the reader returns nothing if the part is unavailable at present.
  public static Callable<Optional<Bytes>> reader(StateMachine<?> state, Bytes question) {
    try {
      Callable<Bytes> part = state.part(question);
      return () -> ifAvailable(part);
    } catch (UnavailableStateException _) {
      return Optional::empty;
    }
  }

  private static Optional<Bytes> ifAvailable(Callable<Bytes> part) throws Exception {
    try {
      return Optional.of(part.call());
    } catch (UnavailableStateException _) {
      return Optional.empty();
    }
  }

  /// Returns the index since which this replica is known to lack the part.
  private long recordLack(Bytes text, long appliedIndex) {
    Bytes question = digest(text);
    if (lackingSince.size() >= QUESTIONS_MAX && !lackingSince.containsKey(question)) {
      lackingSince.pollFirstEntry();
    }
    return lackingSince.computeIfAbsent(question, _ -> appliedIndex);
  }

  /// Stands for a question where many are remembered, since each may be long.
  static Bytes digest(Bytes question) {
    try {
      return Bytes.wrap(MessageDigest.getInstance("SHA-256").digest(question.toArray()));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JVM has SHA-256", e);
    }
  }
}
