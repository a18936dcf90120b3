package io.quorate.wal;

import io.quorate.bytes.MalformedParcelException;
import io.quorate.bytes.Parcel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/// A batch as bytes, big-endian, everything aligned to 8.
///
/// ```
/// header   magic u32, length u32, records u32, zero pieces u32, durable segment u64,
///          durable offset u32, chain u32, checksum u32, mark u32
/// records  each: checksum u32, parcel length u32, type u32, group u64, parcel, zeros to 8
/// trailer  checksum of the last record u32, mark u32
/// ```
///
/// - The header's checksum also covers the log's identity and the position of the header. So a
///   header can be verified without the batches before it, and a copy of a header elsewhere, such
///   as in a payload, is invalid.
/// - A record's checksum covers the checksum of the record before it, its own header and the cover
///   of its parcel, which holds the checksums of the payloads.
/// - The first and last 8 bytes of the header, and the trailer, have several bits set. So a lost
///   sector and a flipped bit can be distinguished.
///
/// Not safe for use by several threads.
final class BatchFormat {
  private static final int MAGIC = 0x514c4742;
  private static final int HEADER_MARK = 0x3c5a693c;
  private static final int TRAILER_MARK = 0x5a3c965a;
  private static final int SUMMED_BYTES = 32;

  private final CRC32C crc = new CRC32C();
  private final ByteBuffer place = ByteBuffer.allocate(40);

  BatchFormat(Identity identity) {
    place.putLong(identity.clusterId()).putLong(identity.nodeId()).putLong(identity.incarnation());
  }

  /// The decoded content of a batch whose header is valid.
  sealed interface Decoded {
    /// All records are valid.
    ///
    /// @param chain the checksum of the last record
    record Valid(List<LogRecord> records, int chain) implements Decoded {}

    /// A record or the trailer is not valid.
    ///
    /// @param at offset of the first fault in the batch
    /// @param left the records that are valid
    record Invalid(int at, String reason, List<LogRecord> left) implements Decoded {}
  }

  /// Writes a batch to the start of `target`, whose position is then its end.
  ///
  /// @return the checksum of the last record, the next batch's chain
  int encode(
      List<LogRecord> records, Position start, Position durable, int chain, ByteBuffer target) {
    ByteBuffer view = target.duplicate();
    target.clear().position(BatchHeader.BYTES);
    int last = chain;
    for (LogRecord record : records) {
      last = encodeRecord(record, last, target, view);
    }
    target.putInt(last).putInt(TRAILER_MARK);
    int length = target.position();
    encodeHeader(new BatchHeader(start, length, records.size(), 0, durable, chain), target);
    int zeroPieces = Sectors.zeroPieces(target, 0, length, start.offset());
    encodeHeader(
        new BatchHeader(start, length, records.size(), zeroPieces, durable, chain), target);
    return last;
  }

  private int encodeRecord(LogRecord record, int chain, ByteBuffer target, ByteBuffer view) {
    Parcel content = record.content();
    int at = target.position();
    // The checksum field holds the previous checksum while the new one is computed: this chains
    // them.
    target.putInt(chain).putInt(0).putInt(record.type()).putLong(record.group());
    content.encode(target);
    int length = target.position() - at - LogRecord.HEADER_BYTES;
    target.putInt(at + 4, length);
    while (target.position() % Long.BYTES != 0) {
      target.put((byte) 0);
    }
    int checksum = sum(view, at, LogRecord.HEADER_BYTES + content.coverLength());
    target.putInt(at, checksum);
    return checksum;
  }

  private int sum(ByteBuffer view, int at, int length) {
    crc.reset();
    crc.update(view.limit(at + length).position(at));
    return (int) crc.getValue();
  }

  private void encodeHeader(BatchHeader header, ByteBuffer target) {
    target
        .putInt(0, MAGIC)
        .putInt(4, header.length())
        .putInt(8, header.records())
        .putInt(12, header.zeroPieces())
        .putLong(16, header.durable().segment())
        .putInt(24, (int) header.durable().offset())
        .putInt(28, header.chain())
        .putInt(32, headerSum(header.start(), target, 0))
        .putInt(36, HEADER_MARK);
  }

  private int headerSum(Position start, ByteBuffer bytes, int at) {
    place.clear().putLong(24, start.segment()).putLong(32, start.offset());
    crc.reset();
    crc.update(place);
    crc.update(bytes.slice(at, SUMMED_BYTES));
    return (int) crc.getValue();
  }

  /// Decodes the header at `at` in `bytes`. Empty if it is not a valid header for position `start`.
  Optional<BatchHeader> decodeHeader(ByteBuffer bytes, int at, Position start) {
    if (bytes.getInt(at) != MAGIC
        || bytes.getInt(at + 36) != HEADER_MARK
        || bytes.getInt(at + 32) != headerSum(start, bytes, at)) {
      return Optional.empty();
    }
    int length = bytes.getInt(at + 4);
    if (length < BatchHeader.OVERHEAD) {
      return Optional.empty();
    }
    return Optional.of(
        new BatchHeader(
            start,
            length,
            bytes.getInt(at + 8),
            bytes.getInt(at + 12),
            new Position(bytes.getLong(at + 16), bytes.getInt(at + 24)),
            bytes.getInt(at + 28)));
  }

  /// Reads the records of the batch at `at` in `bytes`, which is used as scratch space but keeps
  /// its content.
  Decoded decode(BatchHeader header, ByteBuffer bytes, int at) {
    int end = at + header.length() - BatchHeader.TRAILER_BYTES;
    int next = at + BatchHeader.BYTES;
    int chain = header.chain();
    List<LogRecord> records = new ArrayList<>();
    Optional<Decoded.Invalid> fault = Optional.empty();
    ByteBuffer view = bytes.duplicate();
    for (int i = 0; i < header.records(); i++) {
      try {
        records.add(decodeRecord(bytes, view, next, end, chain));
      } catch (MalformedRecordException | MalformedParcelException e) {
        String reason = "record %d of %d: %s".formatted(i + 1, header.records(), e.getMessage());
        Decoded.Invalid found = new Decoded.Invalid(next - at, reason, records);
        fault = fault.or(() -> Optional.of(found));
        if (!hasRoom(bytes, next, end)) {
          return fault.get();
        }
      }
      chain = bytes.getInt(next);
      next += (int) LogRecord.align(LogRecord.HEADER_BYTES + bytes.getInt(next + 4));
    }
    if (fault.isPresent()) {
      return fault.get();
    }
    if (next != end || bytes.getInt(end) != chain || bytes.getInt(end + 4) != TRAILER_MARK) {
      return new Decoded.Invalid(
          next - at, "the batch does not have the length in its header", records);
    }
    return new Decoded.Valid(records, chain);
  }

  /// Adds the locations of the records of the valid batch at `at` in `bytes`.
  static void locate(ByteBuffer bytes, int at, Position start, List<RecordLocation> locations) {
    int offset = BatchHeader.BYTES;
    int chain = bytes.getInt(at + 28);
    for (int left = bytes.getInt(at + 8); left > 0; left--) {
      int length = (int) LogRecord.align(LogRecord.HEADER_BYTES + bytes.getInt(at + offset + 4));
      locations.add(
          new RecordLocation(start.segment(), (int) start.offset() + offset, length, chain));
      chain = bytes.getInt(at + offset);
      offset += length;
    }
  }

  /// Decodes the record that `bytes` begins with. Empty if it is not valid.
  Optional<LogRecord> decodeOne(ByteBuffer bytes, int chain) {
    try {
      return Optional.of(decodeRecord(bytes, bytes.duplicate(), 0, bytes.limit(), chain));
    } catch (MalformedRecordException | MalformedParcelException _) {
      return Optional.empty();
    }
  }

  /// Whether a record, as long as it says, can stand at `at`.
  private static boolean hasRoom(ByteBuffer bytes, int at, int end) {
    return end - at >= LogRecord.HEADER_BYTES
        && bytes.getInt(at + 4) >= 0
        && LogRecord.align(LogRecord.HEADER_BYTES + (long) bytes.getInt(at + 4)) <= end - at;
  }

  private LogRecord decodeRecord(ByteBuffer bytes, ByteBuffer view, int at, int end, int chain)
      throws MalformedRecordException, MalformedParcelException {
    if (!hasRoom(bytes, at, end)) {
      throw new MalformedRecordException("no room for it");
    }
    int length = bytes.getInt(at + 4);
    int parcelAt = at + LogRecord.HEADER_BYTES;
    int cover = Parcel.coverLength(bytes.slice(parcelAt, length));
    int checksum = bytes.getInt(at);
    bytes.putInt(at, chain);
    int computed = sum(view, at, LogRecord.HEADER_BYTES + cover);
    bytes.putInt(at, checksum);
    if (computed != checksum) {
      throw new MalformedRecordException("its checksum does not match");
    }
    int padding =
        (int) LogRecord.align(LogRecord.HEADER_BYTES + length) - LogRecord.HEADER_BYTES - length;
    if (!Sectors.isZero(bytes, parcelAt + length, padding)) {
      throw new MalformedRecordException("the bytes after it are not zero");
    }
    Parcel content = Parcel.decode(bytes.slice(parcelAt, length));
    return new LogRecord(bytes.getInt(at + 8), bytes.getLong(at + 12), content);
  }

  private static final class MalformedRecordException extends Exception {
    private static final long serialVersionUID = 1;

    MalformedRecordException(String message) {
      super(message);
    }
  }
}
