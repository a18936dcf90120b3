package io.quorate.wal.snapshot;

import io.quorate.wal.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Stands for a [StateFile] that is missing although a snapshot needs it. It has no bytes.
final class MissingFile implements DiskFile {
  @Override
  public void write(ByteBuffer source, long offset) throws IOException {
    throw new IOException("the file is missing");
  }

  @Override
  public void read(ByteBuffer target, long offset) {}

  @Override
  public long size() {
    return 0;
  }

  @Override
  public void sync() {}

  @Override
  public void close() {}
}
