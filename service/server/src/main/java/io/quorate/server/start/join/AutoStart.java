package io.quorate.server.start.join;

import io.quorate.backup.EtcdBackup;
import io.quorate.bytes.Backoff;
import io.quorate.bytes.system.Retry;
import io.quorate.net.JoinHandler;
import io.quorate.net.NodeLoop;
import io.quorate.runtime.NodeHandle;
import io.quorate.server.base.process.ServerLimits;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.Reason;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.members.identity.LocalMember;
import io.quorate.server.port.ServerTls;
import io.quorate.server.recovery.restore.Restore;
import io.quorate.wal.Identity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What `--initial-cluster-state=auto` contributes to the start of a server.
///
/// @param options with the ids of the founders, if this server has drawn one of them
/// @param member the identity of a server that has drawn its id
public record AutoStart(ServerOptions options, Optional<LocalMember> member) {
  private static final Logger LOG = LoggerFactory.getLogger(AutoStart.class);
  private static final Backoff BACKOFF = Backoff.constant(Duration.ofMillis(300));

  /// The reason for waiting is logged when it has changed, but not more often than this.
  private static final Duration LOG_INTERVAL_MIN = Duration.ofSeconds(3);

  private static final Duration LOG_INTERVAL_MAX = Duration.ofMinutes(1);

  /// For a server that has a log. Its drawn id holds whatever `--initial-cluster-state` says.
  public static AutoStart resume(ServerOptions options, Identity log) {
    Optional<DrawnIdentity> drawn =
        new IdentityFile(options.dataFolder()).read().filter(stored -> stored.id() == log.nodeId());
    if (drawn.isEmpty()) {
      return new AutoStart(options, Optional.empty());
    }
    SortedMap<String, Long> founders = drawn.get().founders();
    if (founders.isEmpty()
        || !options.cluster().members().keySet().containsAll(founders.keySet())) {
      return new AutoStart(
          options, Optional.of(LocalMember.joined(log.clusterId(), log.nodeId(), List.of())));
    }
    ServerOptions ofFounder = options.withCluster(options.cluster().withDrawnIds(founders));
    return new AutoStart(ofFounder, Optional.of(LocalMember.of(log, ofFounder)));
  }

  /// For a server without a log. Blocks until it may found the cluster, or was added to it.
  ///
  /// @throws FlagException if the flags allow neither
  @SuppressWarnings("exports") // only this module starts servers
  public static AutoStart await(
      ServerOptions options, ServerLimits bounds, ServerTls tls, LongSupplier newIds) {
    if (options.cluster().members().containsKey(options.name())) {
      options.requireFounder();
    }
    Applicant applicant = new Applicant(options, new IdentityFile(options.dataFolder()), newIds);
    int excess = applicant.request().encode().length() - JoinHandler.REQUEST_BYTES_MAX;
    if (excess > 0) {
      throw new FlagException(
          "--name and --initial-advertise-peer-urls are %d bytes too long for --initial-cluster-state=auto"
              .formatted(excess));
    }
    try (WaitingPorts ports = new WaitingPorts(options, bounds, tls)) {
      ports.open(applicant);
      return switch (awaitPermit(applicant, ports, new JoinTransport(ports.loop(), tls.peers()))) {
        case JoinAnswer.Founded(var founders) ->
            found(options.withCluster(options.cluster().withDrawnIds(founders)));
        case JoinAnswer.Admitted(var cluster, var members) -> {
          LOG.info("joining cluster {}, which has added this server", Long.toHexString(cluster));
          long id = ports.loop().call(applicant::request).member().id();
          yield new AutoStart(options, Optional.of(LocalMember.joined(cluster, id, members)));
        }
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  private static JoinAnswer.Permit awaitPermit(
      Applicant applicant, WaitingPorts ports, JoinTransport transport) {
    LOG.info(
        "this server has no data; asking {} whether to found or to join the cluster",
        applicant.peers().keySet());
    NodeLoop loop = ports.loop();
    Retry retry = Retry.with(BACKOFF);
    String logged = "";
    long loggedAtNanos = System.nanoTime();
    do {
      var answers = transport.askAll(applicant.peers(), loop.call(applicant::request));
      var permit = loop.call(() -> applicant.decide(answers, ports.isUndialed()));
      if (permit.isPresent()) {
        return permit.get();
      }
      String obstacle = loop.call(applicant::obstacle);
      Duration interval = obstacle.equals(logged) ? LOG_INTERVAL_MAX : LOG_INTERVAL_MIN;
      if (System.nanoTime() - loggedAtNanos >= interval.toNanos()) {
        LOG.warn("waiting to found or join the cluster: {}", obstacle);
        logged = obstacle;
        loggedAtNanos = System.nanoTime();
      }
    } while (retry.tryPause());
    throw new IllegalStateException("interrupted while waiting to found or join the cluster");
  }

  private static AutoStart found(ServerOptions options) {
    LOG.info(
        "founding a cluster of {}, which were all empty", options.cluster().drawnIds().keySet());
    options.initialContent().backup().ifPresent(file -> restore(file, options));
    return new AutoStart(options, Optional.of(LocalMember.founding(options)));
  }

  private static void restore(Path file, ServerOptions options) {
    LOG.info("restoring {}", file);
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      backup.doubts().forEach(doubt -> LOG.warn("{}", doubt));
      Restore.Result result =
          new Restore(backup, options, options.bump().count(), _ -> {})
              .runBeside(String.valueOf(file.getFileName()));
      LOG.info(
          "restored {} keys, {} leases and {} users",
          result.keys(),
          result.leases(),
          result.users());
    } catch (IOException e) {
      throw new FlagException(
          "cannot restore --initial-backup %s: %s".formatted(file, Reason.of(e)));
    }
  }

  /// To be called when the node's log exists, and before the node starts.
  public void bindTo(NodeHandle node) {
    if (member.isPresent()) {
      IdentityFile file = new IdentityFile(options.dataFolder());
      file.read().filter(drawn -> !drawn.isUsed()).ifPresent(drawn -> file.write(drawn.used()));
    }
    if (!options.cluster().drawnIds().isEmpty()) {
      node.markFoundedAt(Applicant.FIRST_VERSION);
    }
  }
}
