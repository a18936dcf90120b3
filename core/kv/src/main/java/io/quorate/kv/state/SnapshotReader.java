package io.quorate.kv.state;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.Lease;
import io.quorate.kv.MalformedCommandException;
import io.quorate.kv.MalformedSnapshotException;
import io.quorate.kv.execute.Leases;
import io.quorate.kv.execute.PreparedTransactions;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Restores a store from a snapshot; see [SnapshotFormat].
///
/// Keys and values are copied out of the frames. Otherwise a whole frame would stay in memory as
/// long as any of its keys.
final class SnapshotReader {
  private final ChunkReader chunks;
  private KeyTree keys;
  private final ChangeLog log;

  /// The versions, ordered by key until all are there. That they fit into memory is sure, because
  /// larger stores have their log in files.
  private final List<Entry> versions = new ArrayList<>();

  private record Entry(KeyValue kv, int sub) {
    static final Comparator<Entry> BY_REVISION =
        Comparator.<Entry>comparingLong(entry -> entry.kv.modRevision())
            .thenComparingInt(Entry::sub);
  }

  private final PreparedTransactions preparations = new PreparedTransactions();
  private Leases leases = new Leases();
  private long revision;
  private long compactRevision;
  private long count;

  // The previous version.
  private @Nullable KeyValue last;
  private long lastSub;

  SnapshotReader(Iterable<Bytes> chunks, ChangeLog log) {
    this.chunks = new ChunkReader(chunks.iterator());

    this.log = log;
    this.keys = new KeyTree();
  }

  <E extends Exception> KvStore read(KvStore.StoredKeys<E> stored)
      throws MalformedSnapshotException, E {
    readHead(frame());
    keys = stored.read(compactRevision);
    boolean ended = false;
    while (!ended) {
      var body = frame();
      int kind = body.u8();
      switch (kind) {
        case SnapshotFormat.VERSIONS -> readVersions(body);
        case SnapshotFormat.LEASES -> readLeases(body);
        case SnapshotFormat.PREPARED -> readPrepared(body);
        case SnapshotFormat.END -> {
          readEnd(body);
          ended = true;
        }
        default -> throw body.malformed("unknown kind of frame %d".formatted(kind));
      }
    }
    if (!chunks.atEnd()) {
      throw new MalformedSnapshotException("bytes follow the end of the snapshot");
    }
    versions.sort(Entry.BY_REVISION.reversed());
    // The log copies each version, and all of them twice may not fit into memory.
    while (!versions.isEmpty()) {
      log(versions.removeLast());
    }
    if (count > 0) { // keys in files are not read at a start
      checkLeases();
    }
    return new KvStore(keys, log, preparations, leases, revision, compactRevision);
  }

  private void log(Entry entry) {
    KeyValue kv = entry.kv();
    Version newest = keys.get(kv.key());
    Version version = newest == null ? null : newest.find(kv.modRevision(), entry.sub());
    log.append(LoggedChange.of(kv, entry.sub(), version == null ? null : version.replaced()));
  }

  private void checkLeases() throws MalformedSnapshotException {
    List<Long> missing = new ArrayList<>();
    keys.leases()
        .forEachLease(lease -> {
          if (!leases.isValid(lease)) {
            missing.add(lease);
          }
        });
    if (!missing.isEmpty()) {
      throw new MalformedSnapshotException(
          "no lease for %s".formatted(keys.leases().next(missing.getFirst(), Bytes.EMPTY)));
    }
  }

  private Decoder<MalformedSnapshotException> frame() throws MalformedSnapshotException {
    Decoder<MalformedSnapshotException> head =
        Decoder.of(chunks.take(SnapshotFormat.FRAME_HEAD), MalformedSnapshotException::new);
    int length = head.u32();
    int crc = head.u32();
    if (length < 0) {
      throw new MalformedSnapshotException("a frame of more than 2 GiB");
    }
    Bytes body = chunks.take(length);
    if (body.crc32c() != crc) {
      throw new MalformedSnapshotException("a frame does not match its checksum");
    }
    return Decoder.of(body, MalformedSnapshotException::new);
  }

  private void readHead(Decoder<MalformedSnapshotException> body)
      throws MalformedSnapshotException {
    boolean known = body.u8() == SnapshotFormat.HEAD;
    for (int letter : SnapshotFormat.MAGIC) {
      known &= body.u8() == letter;
    }
    if (!known) {
      throw body.malformed("not a snapshot of a key-value store");
    }
    int version = body.u8();
    if (version != SnapshotFormat.FORMAT_VERSION
        && version != SnapshotFormat.FORMAT_VERSION_WITH_LEASES) {
      throw body.malformed("unknown snapshot format %d".formatted(version));
    }
    revision = body.varint();
    compactRevision = body.varint() - 1;
    if (version == SnapshotFormat.FORMAT_VERSION_WITH_LEASES) {
      leases = new Leases(body.varint(), body.varint());
    }
    body.expectEnd();
    if (revision < 1 || compactRevision < -1 || compactRevision > revision) {
      throw body.malformed("revision %d, compacted at %d".formatted(revision, compactRevision));
    }
  }

  private void readLeases(Decoder<MalformedSnapshotException> body)
      throws MalformedSnapshotException {
    while (!body.atEnd()) {
      Lease lease = new Lease(body.varint(), body.varint(), body.varint());
      boolean isPlausible =
          lease.id() != 0
              && lease.ttl() > 0
              && lease.number() > 0
              && lease.number() <= leases.granted();
      if (!isPlausible || !leases.add(lease)) {
        throw body.malformed("lease %s".formatted(lease));
      }
    }
  }

  private void readVersions(Decoder<MalformedSnapshotException> body)
      throws MalformedSnapshotException {
    Bytes key = Bytes.EMPTY;
    while (!body.atEnd()) {
      int flags = body.u8();
      if ((flags & SnapshotFormat.WITH_KEY) != 0) {
        key = ownCopy(body.bytes());
      }
      long modRevision = body.varint();
      long sub = body.varint();
      KeyValue kv;
      if ((flags & SnapshotFormat.DELETION) != 0) {
        kv = KeyValue.deletion(key, modRevision);
      } else {
        long createRevision = body.varint();
        long version = body.varint();
        long lease = body.varint();
        Bytes value = ownCopy(body.bytes());
        kv = new KeyValue(key, value, createRevision, modRevision, version, lease);
      }
      if (!isPlausible(kv, sub)) {
        throw body.malformed("version %s".formatted(kv));
      }
      add(kv, (int) sub);
    }
  }

  private boolean isPlausible(KeyValue kv, long sub) {
    return !kv.key().isEmpty()
        && kv.modRevision() > 0
        && kv.modRevision() <= revision
        && kv.createRevision() <= kv.modRevision()
        && kv.version() >= 0
        && sub >= 0
        && sub <= Integer.MAX_VALUE
        && follows(kv, sub);
  }

  /// Whether a version may follow the last one: its key is greater, or it is a later change of the
  /// same key.
  private boolean follows(KeyValue kv, long sub) {
    if (last == null) {
      return true;
    }
    KeyValue before = last;
    int byKey = before.key().compareTo(kv.key());
    return byKey < 0
        || (byKey == 0
            && (before.modRevision() < kv.modRevision()
                || (before.modRevision() == kv.modRevision() && lastSub < sub)));
  }

  private void add(KeyValue kv, int sub) {
    var _ = keys.restore(kv, sub);
    versions.add(new Entry(kv, sub));
    last = kv;
    lastSub = sub;
    count++;
  }

  private void readPrepared(Decoder<MalformedSnapshotException> body)
      throws MalformedSnapshotException {
    Command command;
    try {
      command = KvCodec.decode(ownCopy(body.rest()));
    } catch (MalformedCommandException e) {
      throw body.malformed(String.valueOf(e.getMessage()));
    }
    if (!(command instanceof Command.Prepare prepare)
        || preparations.contains(prepare.transaction())) {
      throw body.malformed("not a prepared transaction: %s".formatted(command));
    }
    preparations.add(prepare);
  }

  private void readEnd(Decoder<MalformedSnapshotException> body) throws MalformedSnapshotException {
    long expected = body.varint();
    long expectedPrepared = body.atEnd() ? 0 : body.varint();
    body.expectEnd();
    if (expected != count) {
      throw body.malformed("%d versions, but %d were written".formatted(count, expected));
    }
    int prepared = preparations.list().size();
    if (expectedPrepared != prepared) {
      throw body.malformed(
          "%d prepared transactions, but %d were written".formatted(prepared, expectedPrepared));
    }
  }

  private static Bytes ownCopy(Bytes bytes) {
    return Bytes.wrap(bytes.toArray());
  }
}
