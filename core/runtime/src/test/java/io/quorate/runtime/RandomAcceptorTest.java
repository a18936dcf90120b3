package io.quorate.runtime;

import static io.quorate.runtime.TestNode.GROUP;
import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.multipaxos.Accepted;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosMessage;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Accept;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Acceptance;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Prepare;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Promise;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Truncated;
import io.quorate.protocol.multipaxos.Value;
import io.quorate.runtime.codec.PeerMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// An acceptor whose leaders change, and leave values behind that are never chosen, while segments
/// of its log are dropped and it crashes: it never loses what it has accepted.
class RandomAcceptorTest {
  private static final NodeOptions OPTIONS =
      NodeOptions.DEFAULT
          .withEngine(new EngineKind.MultiPaxos())
          .withSnapshots(new SnapshotOptions(1 << 20, 10, 1 << 20, 3, 3, Long.MAX_VALUE));

  @Test
  void accepted_values_are_never_lost() throws IOException {
    RandomRun.runAll(Run::new);
  }

  private static final class Run extends RandomRun {
    Ballot ballot = new Ballot(1, TWO);
    List<Value> values = new ArrayList<>();
    final TreeMap<Long, Accepted> acked = new TreeMap<>();
    final TreeMap<Long, Long> ackedSince = new TreeMap<>();
    int words;

    Run(long seed) {
      super(seed, OPTIONS);
    }

    /// Where the members are named that decide about this slot.
    long since(long slot) {
      long since = slot - 1;
      while (since > 0 && !isNaming(since)) {
        since--;
      }
      return since;
    }

    boolean isNaming(long slot) {
      return values.get((int) slot - 1).content() instanceof Content.Membership;
    }

    @Override
    void note() {
      if (!values.isEmpty() && since(values.size() + 1) > committed) {
        return;
      }
      RequestId id = new RequestId(99, ++words);
      Content content =
          random.nextInt(12) == 0
              ? new Content.Membership(id, MEMBERS)
              : new Content.Command(id, Bytes.utf8("w" + words));
      values.add(new Value(ballot.round(), content));
    }

    @Override
    List<Content> log() {
      return values.stream().map(Value::content).toList();
    }

    @Override
    SnapshotHead head(long index) {
      return new SnapshotHead(
          values.get((int) index - 1).epoch(), index, since(index + 1), MEMBERS);
    }

    @Override
    Engine.Epoch epoch() {
      return new Engine.Epoch(ballot.round(), ballot.node());
    }

    void receive(MultiPaxosMessage message, boolean once) {
      PeerMessage wrapped = new PeerMessage.Protocol(GROUP, message);
      if (once) {
        node.receiveInOneRun(leader, wrapped);
      } else {
        node.receive(leader, wrapped);
      }
      heard();
    }

    <M> List<M> sent(Class<M> kind) {
      return node.sentTo(leader, PeerMessage.Protocol.class).stream()
          .map(PeerMessage.Protocol::message)
          .filter(kind::isInstance)
          .map(kind::cast)
          .toList();
    }

    void newLeader() {
      leader = random.nextBoolean() ? TWO : THREE;
      ballot = new Ballot(ballot.round() + random.nextInt(1, 3), leader);
    }

    void newValues() {
      int kept = random.nextInt((int) committed, values.size() + 1);
      values = new ArrayList<>(values.subList(0, kept));
      note();
      done.add("leader " + ballot + " after " + kept);
    }

    @Override
    void changeLeader() {
      newLeader();
      newValues();
    }

    @Override
    void commit() {
      committed = random.nextLong(committed, values.size() + 1);
      done.add("committed " + committed);
    }

    @Override
    void replicate() {
      long applied = node.group().status().appliedIndex();
      long previous = random.nextInt(3) > 0 ? applied : random.nextLong(0, values.size() + 1);
      int to = (int) Math.min(values.size(), previous + random.nextInt(1, 15));
      for (long slot = previous + 1; slot < to; slot++) {
        if (isNaming(slot)) {
          to = (int) slot;
        }
      }
      if (to > previous) {
        done.add("accept " + ballot + " " + (previous + 1) + " to " + to + " chosen " + committed);
        receive(
            new Accept(
                ballot,
                since(previous + 1),
                previous + 1,
                values.subList((int) previous, to),
                committed),
            random.nextInt(4) == 0);
      }
    }

    @Override
    void offerSnapshot(long atLeast) {
      done.add("truncated " + atLeast);
      receive(new Truncated(ballot, leader, atLeast), false);
    }

    @Override
    void askAfterCrash() {
      newLeader();
      done.add("prepare " + ballot);
      long from = random.nextLong(1, values.size() + 2);
      receive(new Prepare(ballot, from, true), false);
      node.sync();
      TreeMap<Long, Accepted> known = new TreeMap<>();
      List<Promise> promises = sent(Promise.class);
      if (promises.isEmpty()) {
        receive(new Prepare(ballot, from, true), false);
        promises = sent(Promise.class);
      }
      Promise promise = promises.getFirst();
      promise.accepted().forEach(each -> known.put(each.slot(), each));
      done.add("promise " + promise.chosen() + " " + known.keySet() + " acked " + acked.keySet());
      acked
          .tailMap(Math.max(promise.chosen() + 1, from))
          .forEach((slot, value) -> {
            if (Objects.requireNonNull(ackedSince.get(slot))
                < since(Math.min(slot, committed + 1))) {
              return;
            }
            assertThat(known).as("slot %d", slot).containsKey(slot);
            Accepted found = Objects.requireNonNull(known.get(slot));
            assertThat(found.ballot()).isGreaterThanOrEqualTo(value.ballot());
            if (found.ballot().equals(value.ballot())) {
              assertThat(found).isEqualTo(value);
            }
          });
      newValues();
    }

    @Override
    void heard() {
      for (Acceptance accepted : sent(Acceptance.class)) {
        if (accepted.ballot().equals(ballot)) {
          for (long slot = accepted.first(); slot <= accepted.last(); slot++) {
            ackedSince.put(slot, since(slot));
            acked.put(slot, new Accepted(slot, ballot, values.get((int) (slot - 1))));
          }
        }
      }
    }
  }
}
