package io.quorate.server;

import io.quorate.bytes.system.Age;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.SnapshotHead;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.recovery.NewNode;
import io.quorate.server.cluster.AuthState;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.PlacementSettings;
import io.quorate.server.cluster.UsedRevisions;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.members.identity.LocalMember;
import io.quorate.store.KvStateMachine;
import io.quorate.wal.Identity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/// Writes the data directory of a founder without keys, at the [Age] of a seed. As after a restore,
/// its logs continue after snapshots.
final class OldFounder {
  /// If a test deletes a directory, its server has to find it empty.
  private static final Set<Path> USED = ConcurrentHashMap.newKeySet();

  private OldFounder() {}

  /// Does nothing for a server that has or had data, or that joins a cluster.
  static void prepare(List<String> flags, long seed) {
    ServerOptions options = ServerOptions.parse(flags);

    Age age = Age.of(seed);
    String[] content = options.dataFolder().toFile().list();
    if (USED.add(options.dataFolder())
        && !age.isYoung()
        && (content == null || content.length == 0)
        && flags.stream().noneMatch(flag -> flag.startsWith("--initial-cluster-state"))) {
      System.out.printf(
          "%s begins with -Dquorate.seed=%d at %s%n", options.dataFolder(), seed, age);
      try {
        write(options, age);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static void write(ServerOptions options, Age age) throws IOException {
    LocalMember self = LocalMember.founding(options);
    Identity identity =
        new Identity(self.cluster(), self.self().value(), ThreadLocalRandom.current().nextLong());
    EngineKind engine = EngineKind.of(options.engine());
    Configuration voters = Configuration.of(self.members().keySet());
    SnapshotHead head = new SnapshotHead(age.term(), age.index(), voters);
    long millis = age.uptime().toMillis();
    KvStateMachine keys = new KvStateMachine();
    keys.store().skipRevisions(age.revision() - keys.store().revision());
    try (NewNode node = NewNode.create(options.logFolder(), identity, engine, voters)) {
      node.addGroup(Keyspaces.CLUSTER_GROUP, head, millis, state(options, age).view(), engine);
      node.addGroup(
          Catalogue.FIRST_KEYSPACE.group(), head, millis, keys.withSessions().view(), engine);
      node.addGroup(Keyspaces.DECISIONS_GROUP);
      node.finish(self.members());
    }
  }

  /// Further keyspaces, also that of znodes, begin at the old revision.
  private static ClusterState state(ServerOptions options, Age age) {
    return new ClusterState(
        options.cluster().founders().entrySet().stream()
            .map(each -> Member.added(each.getKey(), HttpUrl.texts(each.getValue()), false))
            .toList(),
        AuthState.INITIAL,
        new Catalogue(List.of(), age.lastGroup()),
        PlacementSettings.DEFAULT,
        new UsedRevisions(new TreeMap<>(), age.revision()));
  }
}
