package io.quorate.simulator.server;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.backup.EtcdBackup;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Ends a simulation of whole servers: saves each keyspace, restores a new server from the files,
/// and compares its keys with those that a client has read from the simulated cluster.
///
/// The client's linearizable read is the model. Such reads go through the tree of keys, and the
/// workloads have judged them. A backup scans the log of changes instead.
final class FinalRestore implements AutoCloseable {

  private static final Rule RULE = new Rule("BackupsRestoreAllKeys");

  /// An attempt fails if it meets a damaged value, and begins its repair. The pauses between so
  /// many attempts add up to two minutes.
  private static final int ATTEMPTS = 12;

  private static final Duration FIRST_PAUSE = Duration.ofMillis(30);

  private final SimulatedCluster source;
  private final Map<String, RangeResponse> expected = new TreeMap<>();
  private final Map<String, EtcdBackup> backups = new TreeMap<>();
  private final List<Path> files = new ArrayList<>();

  private FinalRestore(SimulatedCluster source) {
    this.source = source;
  }

  /// To be called when the cluster has recovered from all faults.
  ///
  /// @return how many keyspaces were compared
  static int check(SimulatedCluster cluster) {
    if (cluster.nodes().size() == 1 && cluster.nodes().getFirst().disk().hasDamagedValues()) {
      return 0; // only members that have left had intact copies
    }
    try (FinalRestore check = new FinalRestore(cluster)) {
      for (KeyspaceEntry entry :
          check.leader(SimulatedServer.CLUSTER_GROUP).core().clusterState().catalogue().entries()) {
        if (!entry.isRestoring()) {
          check.save(entry.name(), entry.group());
        }
      }
      check.restoreAndCompare();
      return check.expected.size();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private SimulatedServer leader(long group) {
    source.world.await(
        "GroupsHaveLeaders",
        SimulatedCluster.ANSWER_TIME_MAX,
        () ->
            source.groups().stream()
                .anyMatch(each -> each.number() == group && each.leader().isPresent()));
    return source.leader(group);
  }

  private void save(String keyspace, long group) throws IOException {
    expected.put(
        keyspace,
        repeat(source, "a read of " + keyspace, () -> read(source, leader(group), keyspace, 0)));
    Path file = repeat(source, "the backup of " + keyspace, () -> write(leader(group), keyspace));
    backups.put(keyspace, EtcdBackup.open(file));
  }

  private CompletableFuture<Path> write(SimulatedServer server, String keyspace) {
    Path file = Backups.newFile();
    files.add(file);
    CompletableFuture<Path> written = new CompletableFuture<>();
    server.execute(() -> server.core().saveOwnState(keyspace, file, () -> written.complete(file)));
    return written;
  }

  /// Leases may have expired since the first read, so the second one names its revision.
  private void restoreAndCompare() throws IOException {
    Settings settings = source.settings.withUpgrade(Settings.Upgrade.AT_START).withAgeOf(0);
    try (SimulatedCluster target = new SimulatedCluster(settings, 0, 1, 1, false)) {
      target.logInAs("root");
      target.world.foundAnew(
          Backups.restoredDisks(target, backups, target.world.newRandom("restore")));
      expected.forEach((keyspace, before) -> {
        long revision = before.getHeader().getRevision();
        RangeResponse after =
            repeat(
                target,
                "a read of the restored " + keyspace,
                () -> read(target, target.server(1), keyspace, revision));
        RULE.require(
            after.getKvsList().equals(before.getKvsList()),
            "the %d keys of %s at revision %d differ from the %d keys after a restore",
            before.getKvsCount(),
            keyspace,
            revision,
            after.getKvsCount());
      });
    }
  }

  private static CompletableFuture<RangeResponse> read(
      SimulatedCluster cluster, SimulatedServer server, String keyspace, long revision) {
    ByteString zero = ByteString.copyFrom(new byte[1]);
    RangeRequest all =
        RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).setRevision(revision).build();
    return cluster.begin(
        server, client -> client.inKeyspace(keyspace).call(KVGrpc.getRangeMethod(), all));
  }

  private static <T> T repeat(
      SimulatedCluster cluster, String what, Supplier<CompletableFuture<T>> attempt) {
    String failure = "it does not end";
    for (int i = 0; i < ATTEMPTS; i++) {
      CompletableFuture<T> result = attempt.get();
      cluster.world.advance(FIRST_PAUSE.multipliedBy(1L << i));
      if (result.isCompletedExceptionally()) {
        failure = result.exceptionNow().toString();
      } else if (result.isDone()) {
        return result.join();
      }
    }
    throw RULE.broken("%s fails: %s".formatted(what, failure));
  }

  @Override
  public void close() throws IOException {
    for (EtcdBackup backup : backups.values()) {
      backup.close();
    }
    for (Path file : files) {
      Files.deleteIfExists(file);
    }
  }
}
