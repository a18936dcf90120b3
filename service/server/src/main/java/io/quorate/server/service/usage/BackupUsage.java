package io.quorate.server.service.usage;

import io.quorate.api.usage.UsageSummary;
import io.quorate.backup.EtcdBackup;
import io.quorate.backup.FurtherKeyspace;
import io.quorate.kv.state.KeyUsage;
import io.quorate.kv.tree.Tree;
import io.quorate.server.cluster.KeyspaceEntry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;

/// Measures a keyspace in a backup. The file is ordered by revision, so its keys are sorted first.
public final class BackupUsage implements Closeable {
  public static final String DEFAULT_KEYSPACE = KeyspaceEntry.DEFAULT;

  private static final long SORT_BUFFER_BYTES = 16 << 20;

  private final EtcdBackup file;
  private boolean hasZnodes;
  private long versionsRead;

  public BackupUsage(Path path, boolean checksHash) throws IOException {
    this.file = checksHash ? EtcdBackup.open(path) : EtcdBackup.openUnverified(path);
  }

  /// The keyspaces besides the default one, if this is the backup of a cluster.
  public List<String> furtherKeyspaces() throws IOException {
    return file.furtherKeyspaces().keySet().stream().map(FurtherKeyspace::name).toList();
  }

  /// To be called once.
  ///
  /// @param progress gets the number of versions that were read
  public UsageSummary measure(String keyspace, UsageQuery query, LongConsumer progress)
      throws IOException {
    EtcdBackup backup = select(keyspace);
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    try (UsageSorter sorter = new UsageSorter(temporary, SORT_BUFFER_BYTES)) {
      backup.changes((change, _) -> {
        if (change.key().equals(Tree.MARKER)) {
          hasZnodes = !change.isDeletion();
        }
        if (change.key().startsWith(query.prefix())) {
          sorter.add(KeyUsage.of(change));
        }
        if (++versionsRead % UsageCall.KEYS_PER_PROGRESS == 0) {
          progress.accept(versionsRead);
        }
      });
      UsageAggregator aggregator = new UsageAggregator(query, hasZnodes);
      sorter.drainTo(aggregator::add);
      return aggregator
          .finish()
          .setRevision(backup.revision())
          .setCompactRevision(backup.compactRevision())
          .build();
    }
  }

  private EtcdBackup select(String keyspace) throws IOException {
    if (keyspace.equals(DEFAULT_KEYSPACE)) {
      return file;
    }
    for (var further : file.furtherKeyspaces().entrySet()) {
      if (further.getKey().name().equals(keyspace)) {
        return further.getValue();
      }
    }
    throw new IOException(
        furtherKeyspaces().isEmpty()
            ? "%s has one keyspace and does not record its name; leave out --keyspace"
                .formatted(file.path())
            : "%s has no keyspace '%s', only default, %s"
                .formatted(file.path(), keyspace, String.join(", ", furtherKeyspaces())));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
