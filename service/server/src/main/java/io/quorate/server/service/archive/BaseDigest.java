package io.quorate.server.service.archive;

import io.quorate.api.archive.ArchivePage;
import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyDigest;
import io.quorate.server.keyspace.LongRead;
import java.util.Optional;

/// The digest that a base must have. It is computed in steps, so that a large keyspace neither
/// holds a thread nor lets the client time out.
final class BaseDigest {
  private final LongRead read;
  private final KeyDigest.Builder digest = new KeyDigest.Builder();
  private Optional<Bytes> nextKey = Optional.of(Bytes.EMPTY);

  BaseDigest(LongRead read) {
    this.read = read;
  }

  /// Takes a step, and returns whether the page has got the digest.
  boolean complete(ArchivePage.Builder page) {
    nextKey = read.view().addLiving(nextKey.orElseThrow(), digest);
    if (nextKey.isEmpty()) {
      KeyDigest all = digest.build();
      page.getDigestBuilder().setVersions(all.versions()).setSum(all.sum());
    }
    return nextKey.isEmpty();
  }
}
