package io.quorate.runtime.register;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Effect;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;
import io.quorate.protocol.paxos.PaxosMessage;
import io.quorate.protocol.paxos.PaxosProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// One register on one node: its Paxos instance and the pending requests, as long as this node does
/// not know the register's value.
///
/// A read that finds the register empty is only answered by a round that began after the read. An
/// earlier round may have asked the acceptors before a write that completed before the read:
///
/// | client A | client B | inquiry |
/// | --- | --- | --- |
/// | read begins | | round 1 asks the acceptors: empty |
/// | | write completes | |
/// | | read begins | round 1 ends: answers A, but not B |
/// | | | round 2 finds the value and answers B |
final class Register {
  private record PendingRequest(long deadline, Consumer<RegisterOutcome> reply) {}

  private final Bytes name;
  private final PaxosProcess process;
  private final List<PendingRequest> writers = new ArrayList<>();

  /// Reads that began before the current inquiry.
  private final List<PendingRequest> readers = new ArrayList<>();

  /// Reads that wait for the next inquiry.
  private final List<PendingRequest> laterReaders = new ArrayList<>();

  /// The value that this node proposes, if any.
  private Optional<Bytes> proposal = Optional.empty();

  private long nextRound = Long.MAX_VALUE;

  Register(Bytes name, PaxosProcess process) {
    this.name = name;
    this.process = process;
  }

  Bytes name() {
    return name;
  }

  // ---- requests

  List<Effect> write(Bytes value, long deadline, Consumer<RegisterOutcome> reply) {
    writers.add(new PendingRequest(deadline, reply));
    proposal = proposal.or(() -> Optional.of(value));
    return propose();
  }

  List<Effect> read(long deadline, Consumer<RegisterOutcome> reply) {
    PendingRequest request = new PendingRequest(deadline, reply);
    if (proposal.isPresent()) {
      readers.add(request); // this proposal or a later one ends with a value
      return propose();
    }
    if (readers.isEmpty()) {
      readers.add(request);
      return process.inquire();
    }
    laterReaders.add(request);
    return List.of();
  }

  /// Resumes a proposer that stopped when it had no pending requests left.
  private List<Effect> propose() {
    List<Effect> begins = process.propose(proposal.orElseThrow());
    return begins.isEmpty() && nextRound == Long.MAX_VALUE
        ? process.expire(Timer.NEXT_ROUND)
        : begins;
  }

  List<Effect> receive(NodeId from, PaxosMessage message) {
    return process.receive(from, message);
  }

  /// The current inquiry has found the register empty.
  List<Effect> foundEmpty() {
    answer(readers, new RegisterOutcome.Empty());
    readers.addAll(laterReaders);
    laterReaders.clear();
    return readers.isEmpty() ? List.of() : process.inquire();
  }

  void chosen(Bytes value) {
    answerAll(new RegisterOutcome.Holds(value));
  }

  void answerAll(RegisterOutcome outcome) {
    answer(writers, outcome);
    answer(readers, outcome);
    answer(laterReaders, outcome);
  }

  private static void answer(List<PendingRequest> requests, RegisterOutcome outcome) {
    List<PendingRequest> answered = List.copyOf(requests);
    requests.clear();
    answered.forEach(request -> request.reply.accept(outcome));
  }

  // ---- time

  void arm(long at) {
    nextRound = at;
  }

  void disarm() {
    nextRound = Long.MAX_VALUE;
  }

  /// Fails the requests whose deadline has passed, and starts the next round if it is due and
  /// requests are pending.
  List<Effect> expire(long now) {
    expireRequests(writers, now);
    expireRequests(readers, now);
    expireRequests(laterReaders, now);
    if (nextRound > now) {
      return List.of();
    }
    disarm();
    return hasPendingRequests() ? process.expire(Timer.NEXT_ROUND) : List.of();
  }

  private static void expireRequests(List<PendingRequest> requests, long now) {
    List<PendingRequest> late =
        requests.stream().filter(request -> request.deadline <= now).toList();
    requests.removeAll(late);
    late.forEach(request -> request.reply.accept(new RegisterOutcome.Unknown()));
  }

  boolean hasPendingRequests() {
    return !(writers.isEmpty() && readers.isEmpty() && laterReaders.isEmpty());
  }

  /// The time at which [#expire] must be called at the latest, or [Long#MAX_VALUE].
  long nextDeadline() {
    long earliest = nextRound;
    for (List<PendingRequest> requests : List.of(writers, readers, laterReaders)) {
      for (PendingRequest request : requests) {
        earliest = Math.min(earliest, request.deadline);
      }
    }
    return earliest;
  }
}
