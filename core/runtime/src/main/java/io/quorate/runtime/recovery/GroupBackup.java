package io.quorate.runtime.recovery;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.bytes.system.DurableFiles;
import io.quorate.runtime.StateMachine;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/// The header of a backup of one group, and the format of such a backup.
///
/// | bytes | content |
/// | --- | --- |
/// | 8 | `QUORATEG` |
/// | 1 | the version of the format |
/// | 32 | the components of this record |
/// | any | what [StateMachine.View#writeTo] writes |
/// | 4 | the CRC32C of everything before |
///
/// @param cluster the number of the cluster that had the group
/// @param index the last entry that the state covers
/// @param millis the group's time
public record GroupBackup(long cluster, long group, long index, long millis) {
  public static final int FORMAT = 1;

  private static final long MAGIC = 0x51554f5241544547L;
  private static final int HEADER_BYTES = 5 * Long.BYTES + 1;
  private static final int BUFFER_BYTES = 64 << 10;

  /// Writes the backup to a stream, which is flushed and stays open.
  public void write(StateMachine.View state, OutputStream target) throws IOException {
    CRC32C checksum = new CRC32C();
    OutputStream out =
        new BufferedOutputStream(new CheckedOutputStream(target, checksum), BUFFER_BYTES) {
          @Override
          public void close() throws IOException {
            flush(); // a state machine may close its stream
          }
        };
    new Encoder().u64(MAGIC).u8(FORMAT).u64(cluster).u64(group).u64(index).u64(millis).writeTo(out);
    state.writeTo(out);
    out.flush();
    new Encoder().u32((int) checksum.getValue()).writeTo(target);
    target.flush();
  }

  /// Writes the backup to a file, which is replaced only when the backup is complete and durable.
  public void write(StateMachine.View state, Path file) throws IOException {
    // Several threads may write backups to the same file.
    Path temporary = file.resolveSibling(file.getFileName() + "." + UUID.randomUUID() + ".partial");
    DurableFiles.replace(
        file, temporary, out -> write(state, out), DurableFiles.permissions(file, "rw-------"));
  }

  /// A file whose checksum is right.
  record Verified(Path file, GroupBackup header, int checksum) {
    /// @throws IOException also if the file has changed since it was verified
    void copyStateTo(OutputStream out) throws IOException {
      if (!read(file, out).equals(this)) {
        throw new IOException(file + " has changed while it was restored");
      }
    }
  }

  /// Reads a whole file, and copies the state in it.
  ///
  /// @throws IOException if it is no backup, or damaged
  static Verified read(Path file, OutputStream state) throws IOException {
    long left = Files.size(file) - HEADER_BYTES - Integer.BYTES;
    CRC32C checksum = new CRC32C();
    try (InputStream in = new CheckedInputStream(Files.newInputStream(file), checksum)) {
      Decoder<IOException> fields = Decoder.of(in);
      if (left < 0 || fields.u64() != MAGIC) {
        throw new IOException(file + " is no backup of LiveNode.backUp");
      }
      if (fields.u8() != FORMAT) {
        throw new IOException(file + " is damaged, or needs a later release");
      }
      GroupBackup header = new GroupBackup(fields.u64(), fields.u64(), fields.u64(), fields.u64());
      for (; left > 0; left -= BUFFER_BYTES) {
        state.write(in.readNBytes((int) Math.min(left, BUFFER_BYTES)));
      }
      int expected = (int) checksum.getValue();
      if (fields.u32() != expected) {
        throw new IOException(file + " is damaged or incomplete: its checksum is wrong");
      }
      return new Verified(file, header, expected);
    }
  }
}
