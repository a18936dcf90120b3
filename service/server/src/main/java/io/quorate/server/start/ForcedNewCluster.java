package io.quorate.server.start;

import io.quorate.bytes.system.DurableFiles;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.recovery.QuorumRecovery;
import io.quorate.transaction.InterruptedTransactions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The flag `--force-new-cluster`: a [QuorumRecovery] before the start.
///
/// A flag that stays in a manifest would remove the members that were added since, at every
/// restart. So a file says that it has acted, and a start without the flag deletes that file.
public final class ForcedNewCluster {
  private static final Logger LOG = LoggerFactory.getLogger(ForcedNewCluster.class);
  private static final String DONE = "forced-new-cluster.txt";

  private ForcedNewCluster() {}

  /// @throws FlagException if the recovery is refused
  static void runIfDue(ServerOptions options) throws IOException {
    Path done = options.dataFolder().resolve(DONE);
    if (!options.forcesNewCluster()) {
      if (Files.exists(done)) {
        Files.delete(done);
      }
    } else if (Files.exists(done)) {
      LOG.warn(
          "ignored --force-new-cluster, which has acted before; remove the flag, or delete {} to let it act again",
          done);
    } else if (ServerNode.hasData(options)) {
      recover(options);
      useUp(options);
    }
  }

  /// Records that the flag has acted. A server that begins without data does that once it has a
  /// log.
  public static void useUp(ServerOptions options) throws IOException {
    Path done = options.dataFolder().resolve(DONE);
    if (options.forcesNewCluster() && !Files.exists(done)) {
      Files.createDirectories(options.dataFolder());
      DurableFiles.append(done, List.of(Instant.now() + " --force-new-cluster has acted"));
    }
  }

  private static void recover(ServerOptions options) throws IOException {
    try (QuorumRecovery recovery = QuorumRecovery.open(options.logFolder())) {
      List<QuorumRecovery.OtherMember> others = recovery.others();
      if (others.isEmpty() && recovery.damage().isEmpty()) {
        LOG.info("--force-new-cluster changes nothing: this server is the only member");
        return;
      }
      List<String> report = new ArrayList<>(recovery.plan(others));
      report.add(recovery.planOfRevisions(options.bump().count()));
      for (InterruptedTransactions.Interrupted each : recovery.transactions()) {
        for (InterruptedTransactions.Part part : each.parts()) {
          report.add(
              "Transaction %s (%s) may be applied partially: %s in keyspace %s, keys %s"
                  .formatted(
                      each.id(),
                      QuorumRecovery.word(each.status()),
                      QuorumRecovery.word(part.state()),
                      part.keyspace(),
                      part.keys()));
        }
      }
      report.forEach(line -> LOG.warn("{}", line));
      Optional<String> objection =
          recovery.objection(others, others.stream().noneMatch(QuorumRecovery.OtherMember::voter));
      if (objection.isPresent()) {
        throw new FlagException("--force-new-cluster is refused: " + objection.get());
      }
      recovery.execute(options.dataFolder(), "--force-new-cluster", report, options.bump().count());
      LOG.warn(
          "this server is the only member now. Add the others with empty data directories, and never start one with its old data");
    }
  }
}
