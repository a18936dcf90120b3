package io.quorate.archive.write;

import io.quorate.api.archive.ArchivePage;
import io.quorate.archive.format.Chain;
import io.quorate.archive.format.NewObject;
import io.quorate.archive.format.Versions;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import java.io.IOException;

/// Appends the changes of one keyspace to its chain, within one point.
final class ChainWriter {
  /// A link ends with the first revision that passes this size.
  static final int LINK_BYTES = 512 << 10;

  /// A link ends within a revision at this size.
  private static final int LINK_BYTES_MAX = 4 * LINK_BYTES;

  private final NewObject point;
  private final Encoder versions = new Encoder();
  private Chain written;
  private Chain complete;
  private long revision;

  ChainWriter(NewObject point, Chain chain) {
    this.point = point;
    this.written = chain;
    this.complete = chain;
  }

  /// The chain up to the last link that ends with a whole revision. If the changes break off, later
  /// links are left unused.
  Chain complete() {
    return complete;
  }

  void add(ArchivePage page) throws IOException {
    for (io.quorate.api.mvcc.KeyValue change : page.getVersionsList()) {
      if (change.getModRevision() != revision && versions.size() >= LINK_BYTES) {
        finish(revision);
      } else if (versions.size() >= LINK_BYTES_MAX) {
        flush();
      }
      revision = change.getModRevision();
      Versions.write(change, versions);
    }
  }

  /// All changes up to this revision were added.
  void finish(long reached) throws IOException {
    flush();
    complete = written.withRevision(reached);
  }

  private void flush() throws IOException {
    if (versions.size() > 0) {
      written = written.append(point, Bytes.copyOf(versions.asBuffer(), (int) versions.size()));
      versions.clear();
    }
  }
}
