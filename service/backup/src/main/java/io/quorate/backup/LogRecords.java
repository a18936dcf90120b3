package io.quorate.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The records in the files of etcd's write-ahead log, from first to last.
///
/// A record is its length (8 bytes, little-endian, the highest byte tells the padding), a message
/// with a type, a checksum and data, and padding to 8 bytes. The checksum is the CRC-32C of the
/// data of all records so far. Each file begins with the one of its predecessor. Zeros follow the
/// last record, because files are created with their whole length.
final class LogRecords implements Closeable {
  private static final int LENGTH_BYTES = 8;
  private static final int SECTOR_BYTES = 512;

  private static final int[] CRC_TABLE = crcTable();

  /// The kinds of records that matter here.
  static final int ENTRY = 2;

  static final int STATE = 3;
  private static final int CHECKSUM = 4;

  private final Iterator<Path> files;
  private @Nullable FileChannel channel;
  private Path file = Path.of("");
  private long position;
  private int checksum;

  /// The first file that is read need not be the first of the log. It tells the checksum before it.
  private boolean isFirst = true;

  /// @param position where it begins in its file
  record LogRecord(Path file, long position, int type, int checksum, ByteString data) {}

  LogRecords(List<Path> files) {
    this.files = files.iterator();
  }

  /// Returns the next record, or null at the end of the log.
  ///
  /// The last one may be incomplete after a crash. It was never durable, so nobody relies on it.
  ///
  /// @throws InvalidBackupException if another one is damaged
  @Nullable LogRecord next() throws IOException {
    while (channel != null || files.hasNext()) {
      FileChannel open = channel;
      if (open == null) {
        file = files.next();
        open = FileChannel.open(file, StandardOpenOption.READ);
        channel = open;
        position = 0;
      }
      long header = open.size() - position < LENGTH_BYTES ? 0 : header(open, position);
      if (header == 0) {
        close();
      } else {
        return next(open, header);
      }
    }
    return null;
  }

  private @Nullable LogRecord next(FileChannel open, long header) throws IOException {
    long length = header & 0xff_ffff_ffff_ffffL;
    long padding = header < 0 ? (header >>> 56) & 7 : 0;
    long end = position + LENGTH_BYTES + length + padding;
    if (end > open.size() || length > Integer.MAX_VALUE - LENGTH_BYTES) {
      return endOrDamage(true);
    }
    byte[] bytes = read(open, position + LENGTH_BYTES, (int) (length + padding)).array();
    LogRecord next;
    try {
      next = parse(file, position, bytes, (int) length);
    } catch (InvalidProtocolBufferException _) {
      return endOrDamage(hasEmptySector(bytes));
    }
    if (next.type == CHECKSUM && isFirst) {
      checksum = next.checksum;
    } else {
      checksum = add(checksum, next.data);
    }
    if (next.checksum != checksum) {
      return endOrDamage(hasEmptySector(bytes));
    }
    isFirst = false;
    position = end;
    return next;
  }

  /// Returns null if this can be what a crash has left of the last record.
  private @Nullable LogRecord endOrDamage(boolean isIncomplete) throws IOException {
    if (isIncomplete && !files.hasNext()) {
      return null;
    }
    throw damaged();
  }

  private InvalidBackupException damaged() {
    return new InvalidBackupException(
        file, "the record of the write-ahead log at byte %d is damaged".formatted(position));
  }

  /// A crash leaves whole sectors unwritten.
  private boolean hasEmptySector(byte[] bytes) {
    long start = position + LENGTH_BYTES;
    for (int from = 0; from < bytes.length; ) {
      int to = (int) Math.min(bytes.length, from + SECTOR_BYTES - (start + from) % SECTOR_BYTES);
      boolean isEmpty = true;
      for (int i = from; i < to; i++) {
        isEmpty &= bytes[i] == 0;
      }
      if (isEmpty) {
        return true;
      }
      from = to;
    }
    return false;
  }

  /// Reads a record again.
  static LogRecord at(Path file, long position) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      int length = (int) header(channel, position);
      byte[] bytes = read(channel, position + LENGTH_BYTES, length).array();
      return parse(file, position, bytes, length);
    }
  }

  private static long header(FileChannel channel, long position) throws IOException {
    return read(channel, position, LENGTH_BYTES).order(ByteOrder.LITTLE_ENDIAN).getLong();
  }

  private static ByteBuffer read(FileChannel channel, long position, int length)
      throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(length);
    while (buffer.hasRemaining()) {
      if (channel.read(buffer, position + buffer.position()) < 0) {
        throw new EOFException("the write-ahead log became shorter while it was read");
      }
    }
    return buffer.flip();
  }

  @Override
  public void close() throws IOException {
    if (channel != null) {
      channel.close();
      channel = null;
    }
  }

  private static LogRecord parse(Path file, long position, byte[] bytes, int length)
      throws InvalidProtocolBufferException {
    int type = 0;
    int checksum = 0;
    ByteString data = ByteString.EMPTY;
    try {
      CodedInputStream in = CodedInputStream.newInstance(bytes, 0, length);
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        switch (WireFormat.getTagFieldNumber(tag)) {
          case 1 -> type = (int) in.readInt64();
          case 2 -> checksum = in.readUInt32();
          case 3 -> data = in.readBytes();
          default -> in.skipField(tag);
        }
      }
    } catch (InvalidProtocolBufferException e) {
      throw e;
    } catch (IOException e) {
      throw new UncheckedIOException("an array cannot fail", e);
    }
    return new LogRecord(file, position, type, checksum, data);
  }

  // ---- The JDK's CRC-32C cannot continue from a given checksum.

  private static int add(int checksum, ByteString data) {
    int sum = ~checksum;
    for (ByteString.ByteIterator each = data.iterator(); each.hasNext(); ) {
      sum = CRC_TABLE[(sum ^ each.nextByte()) & 0xff] ^ (sum >>> 8);
    }
    return ~sum;
  }

  private static int[] crcTable() {
    int[] table = new int[256];
    for (int i = 0; i < table.length; i++) {
      int sum = i;
      for (int bit = 0; bit < 8; bit++) {
        sum = (sum & 1) == 0 ? sum >>> 1 : (sum >>> 1) ^ 0x82f63b78;
      }
      table[i] = sum;
    }
    return table;
  }
}
