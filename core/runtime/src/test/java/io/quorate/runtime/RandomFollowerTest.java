package io.quorate.runtime;

import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.RaftMessage.AppendAccepted;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.AppendRejected;
import io.quorate.protocol.raft.RaftMessage.InstallSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A follower whose leaders change, and leave entries behind that others replace, while segments of
/// its log are dropped and it crashes: it never loses what it has acknowledged.
class RandomFollowerTest {
  private static final NodeOptions OPTIONS =
      NodeOptions.DEFAULT.withSnapshots(
          new SnapshotOptions(1 << 20, 10, 1 << 20, 3, 3, Long.MAX_VALUE));

  @Test
  void acknowledged_entries_are_never_lost() throws IOException {
    RandomRun.runAll(Run::new);
  }

  private static final class Run extends RandomRun {
    long term = 1;
    List<Entry> entries = new ArrayList<>();
    long acked;
    int words;

    Run(long seed) {
      super(seed, OPTIONS);
    }

    EntryId id(long index) {
      return index == 0 ? new EntryId(0, 0) : entries.get((int) index - 1).id();
    }

    @Override
    void note() {
      Content content = new Content.Command(new RequestId(99, ++words), Bytes.utf8("w" + words));
      entries.add(new Entry(term, entries.size() + 1, content));
    }

    @Override
    List<Content> log() {
      return entries.stream().map(Entry::content).toList();
    }

    @Override
    SnapshotHead head(long index) {
      return new SnapshotHead(id(index).term(), index, MEMBERS);
    }

    @Override
    Engine.Epoch epoch() {
      return new Engine.Epoch(term);
    }

    @Override
    void changeLeader() {
      term += random.nextInt(1, 3);
      leader = random.nextBoolean() ? TWO : THREE;
      int kept = random.nextInt((int) committed, entries.size() + 1);
      entries = new ArrayList<>(entries.subList(0, kept));
      note();
      acked = Math.min(acked, committed);
      done.add("leader " + leader + " term " + term + " after " + kept);
    }

    @Override
    void commit() {
      long to = random.nextLong(committed, entries.size() + 1);
      if (to > committed && id(to).term() == term) {
        committed = to;
        done.add("committed " + to);
      }
    }

    @Override
    void replicate() {
      long previous = random.nextInt(3) > 0 ? acked : random.nextLong(0, entries.size() + 1);
      int to = (int) Math.min(entries.size(), previous + random.nextInt(0, 15));
      boolean once = random.nextInt(4) == 0;
      done.add(
          "append " + id(previous) + " to " + to + " commit " + committed + (once ? " once" : ""));
      AppendEntries append =
          new AppendEntries(
              term, id(previous), List.copyOf(entries.subList((int) previous, to)), committed);
      if (once) {
        node.receiveInOneRun(leader, append);
      } else {
        node.receive(leader, append);
      }
      heard();
    }

    @Override
    void offerSnapshot(long atLeast) {
      done.add("install " + atLeast);
      node.receive(leader, new InstallSnapshot(term, leader, atLeast));
    }

    @Override
    void heard() {
      for (AppendAccepted accepted : node.raftSentTo(leader, AppendAccepted.class)) {
        if (accepted.term() == term) {
          assertThat(accepted.match()).isLessThanOrEqualTo(entries.size());
          acked = Math.max(acked, accepted.match());
          done.add("acked " + accepted.match());
        }
      }
    }

    @Override
    void askAfterCrash() {
      if (acked > 0) {
        done.add("asks for " + acked);
        node.receive(leader, new AppendEntries(term, id(acked), List.of(), committed));
        assertThat(node.raftSentTo(leader, AppendRejected.class)).isEmpty();
        node.sync();
        assertThat(node.raftSentTo(leader, AppendRejected.class)).isEmpty();
      }
    }
  }
}
