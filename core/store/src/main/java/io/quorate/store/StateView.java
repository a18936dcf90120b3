package io.quorate.store;

import io.quorate.kv.LostValueException;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.mvcc.Checkpoint;
import io.quorate.kv.state.KvSnapshot;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.state.SnapshotSink;
import io.quorate.runtime.StateMachine;
import io.quorate.wal.snapshot.CopyRateLimit.Kind;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The keys at one moment, for a snapshot. Those without files are written in the format of
/// [KvSnapshot], which every release can read.
final class StateView implements StateMachine.View {
  private final KvSnapshot snapshot;
  private final SavedLog log;
  private final KeyFiles keyFiles;
  private final KvStateMachine.Listener listener;

  /// Empty if the store has no files.
  private final Optional<Checkpoint> checkpoint;

  private KeyFiles.@Nullable Saved keys;

  StateView(KvStore store, StoredChangeLog changes, KvStateMachine.Listener listener) {
    this.listener = listener;
    this.checkpoint = changes.hasFiles() ? Optional.of(store.checkpoint()) : Optional.empty();
    this.snapshot = store.snapshot();
    this.log = changes.save();
    this.keyFiles = changes.keyFiles();
  }

  @Override
  public void writeTo(OutputStream out) throws IOException {
    write(snapshot::writeTo, out);
  }

  /// Writes the keys that have changed.
  private KeyFiles.Saved keys() throws IOException {
    if (keys == null) {
      keys = keyFiles.write(checkpoint.orElseThrow(), log.revision(), Kind.CHECKPOINT);
    }
    return keys;
  }

  @Override
  public List<StateFile.Part> files() throws IOException {
    List<StateFile.Part> files = new ArrayList<>(log.files());
    if (checkpoint.isPresent()) {
      keys().files().forEach(file -> files.addAll(file.parts()));
    }
    return files;
  }

  @Override
  public void saveTo(OutputStream out) throws IOException {
    if (checkpoint.isEmpty()) {
      writeTo(out);
      return;
    }
    log.writeTo(out, keys());
    write(snapshot::writeWithoutKeysTo, out);
  }

  @Override
  public StateMachine.View inFormerFormat() throws IOException {
    if (checkpoint.isEmpty()) {
      return this;
    }
    KeyCopy copy = keyFiles.writeCopy(checkpoint.get(), log.revision());
    return new StateMachine.View() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        StateView.this.writeTo(out);
      }

      @Override
      public List<StateFile.Part> files() {
        return Stream.concat(log.files().stream(), Stream.of(copy.part())).toList();
      }

      @Override
      public void saveTo(OutputStream out) throws IOException {
        log.writeTo(out, copy);
        write(snapshot::writeWithoutKeysTo, out);
      }
    };
  }

  private void write(Consumer<SnapshotSink> content, OutputStream out) throws IOException {
    try {
      content.accept(chunk -> write(chunk, out));
    } catch (LostValueException | UnavailableValueException | UncheckedIOException e) {
      throw causeOf(e);
    }
    listener.onSaved();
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
