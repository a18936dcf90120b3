package io.quorate.simulator.server;

import com.google.protobuf.ByteString;
import io.quorate.api.keyspace.BeginRestoreRequest;
import io.quorate.api.keyspace.BeginRestoreResponse;
import io.quorate.api.keyspace.ContinueRestoreRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Found;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.NodeProcess;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/// The default keyspace is restored several times while members crash, are cut off and rebuild
/// their disks. Then all of them lose power, and another member joins.
///
/// All keys of a backup have its number as their value, and each key is a part of the upload.
final class RandomRestores {
  private static final Rule WHOLE = new Rule("RestoresAreAtomic");
  private static final Rule CURRENT = new Rule("ReplacedKeysStayAway");
  private static final Rule RISING = new Rule("RestoresRepeatNoRevision");
  private static final Rule EXISTS = new Rule("TheDefaultKeyspaceExists");
  private static final Rule STARTS = new Rule("HealthyDisksStart");
  private static final String NAME = "default";
  private static final Bytes PREFIX = Bytes.utf8("k");
  private static final int RESTORES = 3;
  private static final int KEYS = 4;
  private static final int FOUNDERS = 3;
  private static final Duration LONG = Duration.ofSeconds(120);

  private final SimulatedCluster cluster;
  private final World world;
  private final RandomGenerator random;

  /// The members that have shown the last backup.
  private final Set<NodeId> serving = new TreeSet<>();

  private int restored;
  private long highestRevision;
  private boolean isReading = true;

  private RandomRestores(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.random = world.newRandom("restores");
  }

  /// Throws if the simulation of a seed breaks a rule.
  static void simulate(long seed, EngineName engine) {
    try (SimulatedCluster cluster = newCluster(seed, engine)) {
      cluster.found();
      new RandomRestores(cluster).run();
      FinalRestore.check(cluster);
    }
  }

  private static SimulatedCluster newCluster(long seed, EngineName engine) {
    return new SimulatedCluster(seed, FOUNDERS + 1, Settings.ORDINARY.withEngine(engine)) {
      @Override
      public void start(NodeProcess node) {
        try {
          super.start(node);
        } catch (IllegalArgumentException e) {
          throw STARTS.broken("server %s does not start: %s".formatted(node.id(), e));
        }
      }
    };
  }

  private void run() {
    cluster.nodes().forEach(this::startReaders);
    for (int round = 1; round <= RESTORES; round++) {
      int backup = round;
      cluster.clientProcess().startThread(() -> restore(backup));
      world.advance(Duration.ofMillis(random.nextInt(150)));
      injectFault();
      world.await("RestoresEnd", LONG, () -> restored == backup);
      awaitAllMembers();
    }
    cluster.nodes().forEach(Machine::losePower);
    cluster.nodes().forEach(Machine::start);
    awaitAllMembers();
    addMember();
    isReading = false;
  }

  private void injectFault() {
    Machine hit = world.machine(1 + random.nextInt(FOUNDERS));
    switch (random.nextInt(5)) {
      case 0 -> hit.kill();
      case 1 -> hit.losePower();
      case 2 -> cluster.nodes().forEach(Machine::losePower);
      case 3 -> {
        hit.stop();
        hit.faults().damageDisk();
      }
      default -> {
        for (Machine other : cluster.nodes()) {
          if (!other.equals(hit)) {
            cluster.cut(hit, other);
            cluster.cut(other, hit);
          }
        }
      }
    }
    world.advance(Duration.ofMillis(random.nextInt(4000)));
    cluster.heal();
    cluster.nodes().stream().filter(each -> each.node().isEmpty()).forEach(Machine::start);
  }

  private void addMember() {
    world.advance(Duration.ofSeconds(6));
    List<String> urls = List.of(SimulatedServer.url(FOUNDERS + 1));
    var _ = cluster.await(cluster.begin(cluster.server(1), client -> client.addMember(urls)));
    Machine joining = world.machine(FOUNDERS + 1);
    joining.join();
    startReaders(joining);
    awaitAllMembers();
  }

  private void awaitAllMembers() {
    serving.clear();
    world.await("AllMembersServeTheRestore", LONG, () -> serving.size() == cluster.nodes().size());
    world.await(
        "DropsAreRecorded",
        LONG,
        () ->
            cluster.running().stream()
                .allMatch(each -> each.life().hasDropped(SimulatedServer.DEFAULT_GROUP)));
  }

  /// Begins again after each failure, as an operator does.
  private void restore(int backup) {
    while (restored < backup) {
      try (EtcdClient client =
          cluster.client(ClientRoute.DIRECT, new NodeId(1 + random.nextInt(FOUNDERS)))) {
        upload(client, backup);
        restored = backup;
      } catch (EtcdException _) {
        cluster.clientProcess().pauseUpTo(300);
      }
    }
  }

  private void upload(EtcdClient client, int backup) {
    BeginRestoreResponse begun =
        client
            .keyspaceAdmin()
            .beginRestore(BeginRestoreRequest.newBuilder().setName(NAME).setReplace(true).build());
    RISING.require(
        begun.getMinRevision() > highestRevision,
        "clients have seen revision %d: %s",
        highestRevision,
        begun);
    var part = ContinueRestoreRequest.newBuilder().setName(NAME).setGroup(begun.getGroup());
    for (int key = 1; key <= KEYS; key++) {
      part.setAfterRevision(key).setLast(key == KEYS).clearKeys();
      part.setRevision(part.getLast() ? begun.getMinRevision() : key + 1)
          .addKeysBuilder()
          .setKey(ByteString.copyFromUtf8(PREFIX.toUtf8() + key))
          .setValue(ByteString.copyFromUtf8(Integer.toString(backup)))
          .setCreateRevision(key + 1)
          .setModRevision(key + 1)
          .setVersion(1);
      client.keyspaceAdmin().continueRestore(part.build());
    }
  }

  private void startReaders(Machine member) {
    for (ReadLevel level : List.of(ReadLevel.LINEARIZABLE, ReadLevel.SERIALIZABLE)) {
      cluster
          .clientProcess()
          .startThread(() -> {
            while (isReading) {
              read(member.id(), level);
              cluster.clientProcess().pauseUpTo(level.equals(ReadLevel.LINEARIZABLE) ? 300 : 40);
            }
          });
    }
  }

  private void read(NodeId member, ReadLevel level) {
    int expected = restored;
    Optional<SimulatedServer> asked = cluster.server(member);
    // A member that has not heard of any restore may show the empty keyspace of the founders.
    boolean knowsRestore =
        asked.filter(server -> server.life().hasDropped(SimulatedServer.DEFAULT_GROUP)).isPresent();
    try (EtcdClient client = cluster.client(ClientRoute.DIRECT, member)) {
      Found found = client.getPrefix(PREFIX, level);
      List<String> values = found.keyValues().stream().map(each -> each.value().toUtf8()).toList();
      WHOLE.require(
          values.isEmpty()
              ? !knowsRestore || !asked.equals(cluster.server(member))
              : values.size() == KEYS && Set.copyOf(values).size() == 1,
          "%s shows %s",
          member,
          found);
      highestRevision = Math.max(highestRevision, found.revision());
      if (level.equals(ReadLevel.LINEARIZABLE)) {
        int shown = values.isEmpty() ? 0 : Integer.parseInt(values.getFirst());
        CURRENT.require(shown >= expected, "%s shows backup %d after %d", member, shown, expected);
        if (client.put(Bytes.utf8("other"), PREFIX) instanceof Outcome.Done<?>
            && shown == restored) {
          serving.add(member);
        }
      }
    } catch (EtcdException e) {
      EXISTS.require(!e.failure().code().equals("NOT_FOUND"), "%s says %s", member, e.failure());
    }
  }
}
