package io.quorate.server.port;

import io.quorate.server.base.process.ServerLimits;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Divides the process's limit of open files between the server itself and client connections.
///
/// State files stay open, so their number grows with keyspaces and data. The server comes first: a
/// store that cannot open a file stops the writes of all keyspaces. New connections leave room for
/// the next files of each keyspace. If the store grows beyond that room, connections are closed.
public final class FileBudget {
  private static final Logger LOG = LoggerFactory.getLogger(FileBudget.class);

  /// A keyspace begins its files together: one for values, and two copies for keys.
  private static final int FILES_PER_KEYSPACE = 3;

  /// Connections that remain possible, so that an operator can drop keyspaces or compact.
  private static final int CONNECTIONS_MIN = 8;

  private final long filesMax;
  private volatile long ownFiles;
  private int keyspaces;

  /// Reset when half of the limit is enough. Avoids repeated warnings.
  private boolean hasWarned;

  /// @param filesMax number of file descriptors that the process may open
  public FileBudget(long filesMax) {
    this.filesMax = filesMax;
  }

  /// Gives connections what is left. To be called often, by one thread at a time.
  ///
  /// @param ownFiles the descriptors whose number grows with the data, the cluster or the machine
  /// @param keyspaces how many keyspaces have a replica on this member
  public void divide(long ownFiles, int keyspaces, ConnectionLimit connections) {
    if (ownFiles == this.ownFiles && keyspaces == this.keyspaces) {
      return;
    }
    this.ownFiles = ownFiles;
    this.keyspaces = keyspaces;
    long left = ServerLimits.connectionFiles(filesMax - ownFiles);
    // Small keyspaces have no files for a long time, so they must not take most connections.
    long room = Math.min(firstFiles(), left / 4);
    connections.limitByFiles(atLeastMin(left - room), atLeastMin(left));
    warnIfScarce();
  }

  private long firstFiles() {
    return (long) FILES_PER_KEYSPACE * keyspaces;
  }

  private static int atLeastMin(long connections) {
    return Math.clamp(connections, CONNECTIONS_MIN, Integer.MAX_VALUE);
  }

  private void warnIfScarce() {
    long needed = ServerLimits.RESERVED_FILES + Math.max(ownFiles, firstFiles());
    if (needed <= filesMax / 2) {
      hasWarned = false;
    } else if (needed > filesMax - filesMax / 4 && !hasWarned) {
      hasWarned = true;
      LOG.warn(
          "this member needs about {} of the {} files that it may open for itself and its {}"
              + " keyspaces, so it accepts few connections, and writes stop if none are left;"
              + " restart it with a limit of {} or more (ulimit -n, LimitNOFILE)",
          needed,
          filesMax,
          keyspaces,
          4 * needed);
    }
  }

  /// What is wrong and what to do, if the server's own files reach into the reserve. May be called
  /// by any thread.
  public Optional<String> shortage() {
    long open = ownFiles;
    return open + ServerLimits.RESERVED_FILES <= filesMax
        ? Optional.empty()
        : Optional.of(
            ("the data need nearly all of the %d files that this member may open; restart it with a"
                    + " limit of %d or more (ulimit -n, LimitNOFILE)")
                .formatted(filesMax, 4 * (open + ServerLimits.RESERVED_FILES)));
  }
}
