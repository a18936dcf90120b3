package io.quorate.server.start;

import io.quorate.bytes.system.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps etcd from starting in a data directory that was imported or restored. It would serve the
/// state of the import, or an empty store. etcd needs `member` to be a directory, so a text file
/// takes that name.
final class EtcdFence {
  /// The name of etcd's directory after the import. Those of further imports get a number.
  static final String KEPT = "member.imported";

  private static final Logger LOG = LoggerFactory.getLogger(EtcdFence.class);

  private static final List<String> EXPLANATION =
      List.of(
          "Quorate has the data of this directory. This file keeps etcd from starting here without them.",
          "If kubeadm has written etcd's image to etcd.yaml, set Quorate's again, also in the ConfigMap kubeadm-config.",
          "To go back to etcd, save a snapshot from Quorate and restore it with etcdutl to a new directory.");

  private EtcdFence() {}

  /// Called at each start, so it completes what a crash has interrupted. A failure does not stop
  /// the server: `member` may be a mount point, or the disk may be full.
  ///
  /// @param member missing, the fence, or a directory that was imported
  /// @param log the server's own
  static void ensure(Path member, Path log) {
    try {
      if (Files.isDirectory(member)) {
        if (log.toRealPath().startsWith(member.toRealPath())) {
          LOG.warn(
              "etcd could start here without this server's writes: stop the server, move {} out of {}, and change --wal-dir",
              log,
              member);
          return;
        }
        Path kept = Files.move(member, freeName(member));
        LOG.info("moved etcd's data to {}; they get no later writes", kept);
      }
      if (!Files.exists(member, LinkOption.NOFOLLOW_LINKS)) {
        DurableFiles.append(member, EXPLANATION);
      }
    } catch (IOException e) {
      LOG.warn(
          "etcd could start here without this server's writes: move {} away, and create a file with its name ({})",
          member,
          e.toString());
    }
  }

  private static Path freeName(Path member) {
    Path kept = member.resolveSibling(KEPT);
    for (int number = 2; Files.exists(kept, LinkOption.NOFOLLOW_LINKS); number++) {
      kept = member.resolveSibling(KEPT + "." + number);
    }
    return kept;
  }
}
