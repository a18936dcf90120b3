package io.quorate.kv.state;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.Lease;
import io.quorate.kv.execute.Leases;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.KeyMap;
import io.quorate.kv.mvcc.Version;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Writes a snapshot in frames of at most 64 KiB, or larger if a single version is; each frame is
/// one chunk. See [SnapshotFormat]. All frames share one buffer.
final class SnapshotWriter {
  private static final int FRAME_BYTES = 64 * 1024;

  /// The maximum size of a version's flags and numbers, including the lengths of key and value.
  private static final int NUMBERS_BYTES_MAX = 1 + 7 * Encoder.MAX_VARINT_BYTES;

  private final SnapshotSink sink;
  private final CRC32C checksum = new CRC32C();

  private final Encoder frame = new Encoder();

  /// Grows with the largest version so far.
  private int maxFrameBytes = FRAME_BYTES;

  /// The key of the previous version in this frame.
  private @Nullable Bytes lastKey;

  private long count;

  SnapshotWriter(SnapshotSink sink) {
    this.sink = sink;
  }

  void write(
      KeyMap keys,
      ChangeLog.View log,
      List<Command.Prepare> prepared,
      Leases.Snapshot leases,
      long revision,
      long compactRevision) {
    writeHead(leases, revision, compactRevision);
    if (!leases.leases().isEmpty()) {
      write(leases.leases());
    }
    begin(SnapshotFormat.VERSIONS);
    keys.visit(
        Bytes.EMPTY,
        Bytes.EMPTY,
        newest -> {
          for (int i = newest.firstNeeded(compactRevision); i <= newest.age(); i++) {
            Version version = newest.at(i);
            add(log.read(version), version.sub());
          }
          return true;
        });
    if (lastKey != null) {
      end();
    }
    prepared.forEach(this::add);
    begin(SnapshotFormat.END);
    frame.varint(count);
    if (!prepared.isEmpty()) {
      frame.varint(prepared.size());
    }
    end();
  }

  private void add(Command.Prepare prepare) {
    Bytes command = KvCodec.encode(prepare);
    begin(SnapshotFormat.PREPARED);
    frame.raw(command);
    end();
  }

  private void write(List<Lease> leases) {
    begin(SnapshotFormat.LEASES);
    for (Lease lease : leases) {
      if (frame.size() + 3 * Encoder.MAX_VARINT_BYTES > FRAME_BYTES) {
        end();
        begin(SnapshotFormat.LEASES);
      }
      frame.varint(lease.id()).varint(lease.number()).varint(lease.ttl());
    }
    end();
  }

  private void writeHead(Leases.Snapshot leases, long revision, long compactRevision) {
    begin(SnapshotFormat.HEAD);
    for (int letter : SnapshotFormat.MAGIC) {
      frame.u8(letter);
    }
    frame
        .u8(
            leases.isEmpty()
                ? SnapshotFormat.FORMAT_VERSION
                : SnapshotFormat.FORMAT_VERSION_WITH_LEASES)
        .varint(revision)
        .varint(compactRevision + 1);
    if (!leases.isEmpty()) {
      frame.varint(leases.granted()).varint(leases.takeovers());
    }
    end();
  }

  private void add(KeyValue kv, int sub) {
    makeRoom(NUMBERS_BYTES_MAX + kv.key().length() + kv.value().length());
    boolean needsKey = lastKey == null || !kv.key().equals(lastKey);
    frame.u8(
        (needsKey ? SnapshotFormat.WITH_KEY : 0) | (kv.isDeletion() ? SnapshotFormat.DELETION : 0));
    if (needsKey) {
      frame.bytes(kv.key());
    }
    frame.varint(kv.modRevision()).varint(sub);
    if (!kv.isDeletion()) {
      frame.varint(kv.createRevision()).varint(kv.version()).varint(kv.lease()).bytes(kv.value());
    }
    lastKey = kv.key();
    count++;
  }

  private void makeRoom(int bytes) {
    if (frame.size() + bytes > maxFrameBytes && lastKey != null) {
      end();
      begin(SnapshotFormat.VERSIONS);
    }
    maxFrameBytes = (int) Math.max(maxFrameBytes, frame.size() + bytes);
  }

  private void begin(int kind) {
    lastKey = null;
    frame.clear();
    frame.u32(0).u32(0).u8(kind); // length and checksum follow in end()
  }

  private void end() {
    ByteBuffer chunk = frame.asBuffer();
    int length = chunk.limit() - SnapshotFormat.FRAME_HEAD;
    checksum.reset();
    checksum.update(chunk.slice(SnapshotFormat.FRAME_HEAD, length));
    frame.setU32(0, length);
    frame.setU32(Integer.BYTES, (int) checksum.getValue());
    sink.accept(chunk);
  }
}
