package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.kv.mvcc.SortFile;
import io.quorate.runtime.StateFiles;
import io.quorate.wal.snapshot.ScratchFile;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A [SortFile] on the disk of the node.
record StoredSortFile(ScratchFile file) implements SortFile {
  private static final Logger LOG = LoggerFactory.getLogger(StoredSortFile.class);

  static SortFile create(StateFiles files) throws UnusableException {
    try {
      return new StoredSortFile(
          files.createScratch().orElseThrow(() -> new UnusableException("there is no disk")));
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  @Override
  public long length() {
    return file.length();
  }

  @Override
  public void append(Bytes block) throws UnusableException {
    try {
      file.append(block);
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  @Override
  public Bytes read(long offset) throws UnusableException {
    try {
      return file.read(offset);
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  @Override
  public long after(long offset, Bytes block) {
    return offset + ScratchFile.HEADER_BYTES + block.length();
  }

  @Override
  public void close() {
    file.close();
  }

  private static UnusableException unusable(IOException e) {
    LOG.warn(
        "sorting a range without a temporary file, which is slow: {}",
        e instanceof ClosedChannelException ? "its space was reclaimed" : e.getMessage());
    return new UnusableException(e.toString());
  }
}
