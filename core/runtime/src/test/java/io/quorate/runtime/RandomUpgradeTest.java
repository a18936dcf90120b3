package io.quorate.runtime;

import static io.quorate.runtime.version.ClusterVersion.INITIAL;
import static io.quorate.runtime.version.ClusterVersion.LATEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Parcel;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.StoredVersion;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.runtime.version.Format;
import io.quorate.testsupport.Seeds;
import io.quorate.wal.LogRecord;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Three nodes negotiate the cluster version while they crash, lose connections, are pinned and
/// step back. A node of release 0.4 is played by one that names the messages of that release and
/// does not negotiate.
class RandomUpgradeTest {
  private static final int STEPS = 400;
  private static final List<NodeId> NODES = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

  private enum Mode {
    OLD,
    PINNED,
    NEW
  }

  @Test
  void the_version_rises_only_when_no_member_can_step_back_and_then_everywhere() {
    var _ = Seeds.of(30, 300, 5).forEach(seed -> new Cluster(seed).run());
  }

  private static final class Cluster {
    final SplittableRandom random;
    final List<Member> members = new ArrayList<>();
    final List<Link> links = new ArrayList<>();

    /// How many members have ever run the new release without a pin.
    int membersThatAllowed;

    Cluster(long seed) throws IOException {
      random = new SplittableRandom(seed);
      NODES.forEach(id -> members.add(new Member(id)));
      for (Member from : members) {
        members.stream().filter(to -> to != from).forEach(to -> links.add(new Link(from, to)));
        from.restart(Mode.OLD);
      }
    }

    void run() throws IOException {
      int stepsPerFault = random.nextInt(10, 80);
      for (int i = 0; i < STEPS; i++) {
        if (random.nextInt(stepsPerFault) > 0) {
          progress();
        } else if (random.nextBoolean()) {
          any(links).close();
        } else {
          any(members).restart(any(List.of(Mode.OLD, Mode.PINNED, Mode.NEW, Mode.NEW, Mode.NEW)));
        }
        members.forEach(Member::check);
        if (i % (STEPS / 4) == 0) {
          upgrade(any(members));
        }
      }
      for (Member member : members) {
        upgrade(member);
      }
      for (int i = 0; i < 10 * STEPS && !isRaised(); i++) {
        progress();
        members.forEach(Member::check);
      }
      assertThat(isRaised()).as("all members reach the version without faults").isTrue();
    }

    void upgrade(Member member) throws IOException {
      if (member.mode != Mode.NEW) {
        member.restart(Mode.NEW);
      }
    }

    boolean isRaised() {
      return members.stream().allMatch(member -> member.seen.equals(LATEST));
    }

    void progress() {
      if (random.nextInt(3) == 0) {
        any(members).sync();
      } else {
        any(links).progress();
      }
    }

    <T> T any(List<T> all) {
      return all.get(random.nextInt(all.size()));
    }

    /// Carries frames in one direction. Its receiver learns late that it was closed.
    final class Link {
      final Member from;
      final Member to;
      final ArrayDeque<Parcel> frames = new ArrayDeque<>();
      boolean isOpen;
      boolean isEndUnnoticed;

      Link(Member from, Member to) {
        this.from = from;
        this.to = to;
      }

      void close() {
        frames.clear();
        if (isOpen) {
          isOpen = false;
          isEndUnnoticed = true;
          from.node.disconnected(to.id);
          from.run();
        }
      }

      void progress() {
        if (isEndUnnoticed && random.nextInt(4) == 0) {
          isEndUnnoticed = false;
          to.node.disconnected(from.id);
        } else if (!isOpen) {
          isOpen = true;
          from.node.connected(to.id);
          from.run();
        } else if (!frames.isEmpty()) {
          to.node.received(from.id, frames.remove());
        }
        to.run();
      }
    }

    final class Member implements Ports.Network, Ports.Log, Ports.Background {
      final NodeId id;
      final List<LogRecord> disk = new ArrayList<>();
      final List<LogRecord> unsynced = new ArrayList<>();
      final RecoveredState onDisk = new RecoveredState();
      ClusterVersion seen = INITIAL;
      Mode mode = Mode.OLD;
      boolean hasAllowed;
      long ticket;
      long now;
      Node node;

      Member(NodeId id) {
        this.id = id;
      }

      /// Only a member whose disk has no new format can be pinned or step back.
      void restart(Mode wanted) throws IOException {
        for (Link link : links) {
          if (link.from == this || link.to == this) {
            link.close();
          }
        }
        write(unsynced.subList(0, random.nextInt(unsynced.size() + 1)));
        unsynced.clear();
        ticket = 0;
        mode = onDisk.version().equals(StoredVersion.INITIAL) ? wanted : Mode.NEW;
        RecoveredState recovery = new RecoveredState();
        disk.forEach(record -> recovery.replay(1, record));
        SnapshotStore snapshots = SnapshotStore.open(new MemoryDisk());
        Ports ports = new Ports(this, this, snapshots, this, random.split(), () -> {});
        node = new Node(id, NodeOptions.DEFAULT, ports, recovery);
        var _ = node.host(1, Configuration.of(NODES), new Notes());
        if (mode == Mode.PINNED) {
          node.pinClusterVersion(INITIAL);
        }
        if (mode != Mode.OLD) {
          node.startUpgrade();
        }
        if (mode == Mode.NEW && !hasAllowed) {
          hasAllowed = true;
          membersThatAllowed++;
        }
        run();
      }

      void check() {
        ClusterVersion version = node.clusterVersion();
        assertThat(version).as("the version never goes down").isGreaterThanOrEqualTo(seen);
        seen = version;
        if (version.equals(LATEST)) {
          assertThat(members)
              .as("no member can step back behind the version")
              .allMatch(member -> member.onDisk.version().prepared().equals(LATEST));
        }
        if (mode != Mode.NEW || membersThatAllowed < members.size()) {
          assertThat(onDisk.version()).as("the way back is open").isEqualTo(StoredVersion.INITIAL);
        }
      }

      void run() {
        var _ = node.run(now);
      }

      void sync() {
        write(unsynced);
        unsynced.clear();
        node.durable(ticket);
        now += NodeOptions.DEFAULT.engineOptions().heartbeatInterval().toNanos();
        run();
      }

      private void write(List<LogRecord> records) {
        disk.addAll(records);
        records.stream()
            .filter(record -> record.group() == 0)
            .forEach(record -> onDisk.replay(1, record));
      }

      @Override
      public void write(long upTo, List<LogRecord> records) {
        ticket = upTo;
        unsynced.addAll(records);
      }

      @Override
      public boolean send(NodeId to, Parcel frame) {
        Link link =
            links.stream()
                .filter(each -> each.from == this && each.to.id.equals(to))
                .findFirst()
                .orElseThrow();
        PeerCodec codec = new PeerCodec();
        for (PeerMessage message : PeerCodec.decode(frame)) {
          if (link.isOpen && link.to.mode == Mode.OLD) {
            assertThat(message).isNotInstanceOf(PeerMessage.VersionReport.class);
          }
          codec.add(
              mode == Mode.OLD && message instanceof PeerMessage.Version(_, var wantsAnswer)
                  ? new PeerMessage.Version(Format.PEER_MESSAGES.newestAt(INITIAL), wantsAnswer)
                  : message);
        }
        return link.isOpen && link.frames.add(codec.finish());
      }

      @Override
      public boolean full() {
        return false;
      }

      @Override
      public boolean reserveExhausted() {
        return false;
      }

      @Override
      public long segment() {
        return 1;
      }

      @Override
      public void dropBefore(long segment) {}

      @Override
      public <T> void run(Callable<T> work, Consumer<T> done) {
        // A member that lacks an evicted no-op goes on without it. The version does not depend on
        // that.
      }
    }
  }
}
