package io.quorate.protocol.multipaxos;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Accept;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Acceptance;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.HeartbeatReply;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Promise;
import java.util.ArrayList;
import java.util.List;

/// Promises ballots and accepts values (Paxos Made Simple §2.2). Both are durable before the
/// acceptor answers.
///
/// It accepts each slot independently, even if earlier ones are missing. There is one exception: it
/// accepts slots after a configuration only when it knows that this configuration is chosen, and
/// from then on accepts nothing more for the members before.
final class Acceptor {
  private final MultiPaxos paxos;
  private final Slots slots;
  private final Learner learner;

  /// The slots that are chosen, or accepted in the promised ballot, durably or not. Kept up to
  /// date, because a leader that confirms reads asks for it thousands of times a second, and the
  /// log may hold millions of slots of earlier ballots.
  private SlotSet received;

  /// All slots up to here are in `received` and durable.
  private long held;

  /// What this step has accepted, to be acknowledged at its end.
  private final List<Acceptance> accepted = new ArrayList<>();

  Acceptor(MultiPaxos paxos, Slots slots, Learner learner) {
    this.paxos = paxos;
    this.slots = slots;
    this.learner = learner;
    this.received = findReceived();
  }

  // ---- phase 1

  /// A new ballot was promised. Values accepted in earlier ones may have to be accepted again.
  void promised() {
    accepted.clear();
    forget();
  }

  private void forget() {
    received = findReceived();
    held = Math.min(held, learner.chosen());
  }

  private SlotSet findReceived() {
    SlotSet found = new SlotSet(learner.chosen());
    for (long slot = slots.nextHeld(learner.chosen() + 1);
        slot <= slots.last();
        slot = slots.nextHeld(slot + 1)) {
      if (slots.at(slot).isAcceptedIn(paxos.promised())) {
        found.add(slot, slot);
      }
    }
    return found;
  }

  /// The accepted values from slot `from` on that fit into one message; at least one, if there is
  /// one.
  Promise promise(Ballot ballot, long from, long bytesMax) {
    List<Accepted> known = new ArrayList<>();
    long bytes = 0;
    boolean more = false;
    for (long slot = slots.nextHeld(Math.max(from, learner.chosen() + 1));
        slot <= slots.last() && !more;
        slot = slots.nextHeld(slot + 1)) {
      Accepted each = slots.at(slot).accepted();
      bytes += each.value().content().size();
      more = !known.isEmpty() && bytes > bytesMax;
      if (!more) {
        known.add(each);
      }
    }
    long configurationIndex = learner.configurations().inForce().index();
    return new Promise(ballot, learner.chosen(), configurationIndex, known, more);
  }

  // ---- phase 2

  /// @param accept in the promised ballot
  void accept(Accept accept) {
    if (learner.chosen() < accept.configurationIndex()) {
      return; // this node lacks the configuration, and its next heartbeat reply says so
    }
    long end = accept.first() + accept.values().size();
    if (accept.configurationIndex() < learner.configurations().inForce().index()) {
      end = Math.min(end, learner.chosen() + 1);
    }
    for (long slot = accept.first(); slot < end; slot++) {
      Value value = accept.values().get((int) (slot - accept.first()));
      accept(new Accepted(slot, accept.ballot(), value));
    }
    if (end > accept.first()) {
      received.add(accept.first(), end - 1);
      answer(new Acceptance(accept.ballot(), accept.first(), end - 1));
    }
  }

  private void accept(Accepted proposal) {
    long slot = proposal.slot();
    if (slot <= slots.base()) {
      return;
    }
    boolean known =
        slot <= learner.chosen()
            || slots.get(slot).filter(each -> each.isAcceptedIn(proposal.ballot())).isPresent();
    if (known) {
      Accepted mine = slots.at(slot).accepted();
      InvariantViolation.unless(
          mine.value().equals(proposal.value()),
          "%s is proposed, but %s holds %s, chosen up to %d",
          proposal,
          paxos.self(),
          mine,
          learner.chosen());
    } else {
      slots.accept(proposal);
    }
  }

  private void answer(Acceptance next) {
    if (!accepted.isEmpty() && accepted.getLast().last() + 1 == next.first()) {
      Acceptance before = accepted.removeLast();
      accepted.add(new Acceptance(next.ballot(), before.first(), next.last()));
    } else {
      accepted.add(next);
    }
  }

  /// The end of a step.
  void flush() {
    for (Acceptance each : accepted) {
      paxos.effects().sendWhenWritten(each.ballot().node(), each);
    }
    accepted.clear();
  }

  // ---- what it holds

  /// Tells the leader of the promised ballot which slots this node holds.
  HeartbeatReply heartbeatReply(long round) {
    received.add(0, learner.chosen());
    held = Math.max(held, slots.base());
    while (held < received.upTo() && slots.isDurable(held + 1)) {
      held++;
    }
    return new HeartbeatReply(
        paxos.promised(), round, held, received.upTo() + 1, received.gapEnd());
  }

  /// The learner has discarded slots.
  void restarted() {
    accepted.clear();
    forget();
  }
}
