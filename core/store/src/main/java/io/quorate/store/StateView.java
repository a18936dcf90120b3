package io.quorate.store;

import io.quorate.kv.KvSnapshot;
import io.quorate.kv.LostValueException;
import io.quorate.kv.SnapshotSink;
import io.quorate.kv.UnavailableValueException;
import io.quorate.runtime.StateMachine;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/// The keys at one moment, for a snapshot. Those without files are written in the format of
/// [KvSnapshot], which every release can read.
record StateView(KvSnapshot snapshot, SavedLog log) implements StateMachine.View {
  @Override
  public void writeTo(OutputStream out) throws IOException {
    write(snapshot::writeTo, out);
  }

  @Override
  public List<StateFile.Part> files() {
    return log.files();
  }

  @Override
  public void saveTo(OutputStream out) throws IOException {
    log.writeTo(out);
    write(snapshot::writeWithoutKeysTo, out);
  }

  private static void write(Consumer<SnapshotSink> content, OutputStream out) throws IOException {
    try {
      content.accept(chunk -> write(chunk, out));
    } catch (LostValueException | UnavailableValueException | UncheckedIOException e) {
      throw causeOf(e);
    }
  }

  private static void write(ByteBuffer chunk, OutputStream out) {
    try {
      out.write(chunk.array(), chunk.arrayOffset() + chunk.position(), chunk.remaining());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static IOException causeOf(RuntimeException e) {
    return e.getCause() instanceof IOException cause ? cause : new IOException(e);
  }
}
