package io.quorate.archive.read;

import com.google.protobuf.ByteString;
import io.quorate.archive.format.Archive;
import io.quorate.archive.format.Base;
import io.quorate.archive.format.Chain;
import io.quorate.archive.format.EndedSpan;
import io.quorate.archive.format.Entry;
import io.quorate.archive.format.Extent;
import io.quorate.archive.format.NewObject;
import io.quorate.archive.format.Point;
import io.quorate.archive.format.Span;
import io.quorate.archive.format.Stamp;
import io.quorate.archive.format.Timeline;
import io.quorate.archive.format.Versions;
import io.quorate.archive.store.ArchiveException;
import io.quorate.archive.store.Cipher;
import io.quorate.archive.store.DirectoryStore;
import io.quorate.archive.store.MissingKeyException;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.kv.KeyDigest;
import io.quorate.kv.RangeSize;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongFunction;

/// Writes an archive without a cluster. Point N has the time of N seconds, and adds key number N to
/// the keyspaces `default` and `blue`.
final class TestArchive {
  static final long FIRST_REVISION = 7_000_000_000L;

  /// Has the keys from `lowest` to `keyId`, and marks each block with the last one.
  record Keys(int lowest, int keyId) implements Cipher {
    @Override
    public byte[] seal(byte[] content, byte[] context) {
      return Cipher.NONE.seal(
          ByteBuffer.allocate(content.length + 1).put((byte) keyId).put(content).array(), context);
    }

    @Override
    public byte[] open(byte[] sealed, byte[] context) throws ArchiveException {
      byte[] marked = Cipher.NONE.open(sealed, context);
      if (marked[0] < lowest || marked[0] > keyId) {
        throw new MissingKeyException(marked[0]);
      }
      return Arrays.copyOfRange(marked, 1, marked.length);
    }
  }

  Keys keys = new Keys(1, 1);
  long firstKeyOfBase = 1;

  /// What the cluster says about a keyspace with so many keys.
  LongFunction<Optional<RangeSize>> sizes = count -> Optional.of(new RangeSize(count, 0));

  /// What the cluster says about a base with this digest.
  Function<KeyDigest, Optional<KeyDigest>> digests = Optional::of;

  private final Path folder;
  private final Map<String, Entry> entries = new LinkedHashMap<>();
  private final List<EndedSpan> ended = new ArrayList<>();
  private Optional<Span> whole = Optional.empty();
  private Stamp doubtfulUntil = Stamp.ZERO;
  private long number;

  TestArchive(Path folder) {
    this.folder = folder;
    for (String name : List.of("default", "blue")) {
      entries.put(
          name, Entry.of(name, name.length(), at(0)).withChain(Chain.after(FIRST_REVISION)));
    }
  }

  static Instant at(long point) {
    return Instant.EPOCH.plusSeconds(point);
  }

  private Archive archive() {
    return new Archive(new DirectoryStore(folder), keys);
  }

  Timeline timeline() throws IOException {
    return archive().create(1);
  }

  Catalog catalog() throws IOException {
    return Catalog.of(archive(), OptionalLong.empty());
  }

  private static Bytes versions(long first, long last) {
    Encoder out = new Encoder();
    for (long key = first; key <= last; key++) {
      Versions.write(
          io.quorate.api.mvcc.KeyValue.newBuilder()
              .setKey(ByteString.copyFromUtf8("k" + key))
              .setCreateRevision(FIRST_REVISION + key)
              .setModRevision(FIRST_REVISION + key)
              .setVersion(1)
              .build(),
          out);
    }
    return out.toBytes();
  }

  /// Gives each keyspace a new base, and stores so many points.
  TestArchive chain(int points) throws IOException {
    for (Entry entry : List.copyOf(entries.values())) {
      Base.Name name = new Base.Name(entry.group(), number + 1, 0);
      try (NewObject object = timeline().newBase(name)) {
        KeyDigest.Builder digest = new KeyDigest.Builder();
        Versions.read(versions(firstKeyOfBase, number), digest::add);
        object.append(versions(firstKeyOfBase, number));
        object.store();
        Base base =
            new Base(
                name,
                FIRST_REVISION + number,
                object.length(),
                0,
                keys.keyId,
                digests.apply(digest.build()));
        Chain chain = entry.chain().orElseThrow();
        entries.put(entry.name(), entry.withChain(chain.withBase(base, chain.size())));
      }
    }
    for (int i = 0; i < points; i++) {
      point();
    }
    return this;
  }

  /// Stores a point in which `blue` is a new keyspace that does not answer, as during its restore.
  void replaceBlue() throws IOException {
    ended.add(
        new EndedSpan(
            entries.put("blue", Entry.of("blue", 99, at(number))).span().orElseThrow(),
            number + 1));
    point();
  }

  private void point() throws IOException {
    number++;
    Stamp first = new Stamp(1, at(1));
    Stamp now = new Stamp(number, at(number));
    try (NewObject object = timeline().newPoint(number)) {
      for (Entry entry :
          entries.values().stream().filter(each -> each.chain().isPresent()).toList()) {
        Chain chain =
            entry
                .chain()
                .get()
                .append(object, versions(number, number))
                .withRevision(FIRST_REVISION + number);
        Span span = new Span(entry.name(), entry.group(), first, now, chain.revision());
        entries.put(
            entry.name(),
            new Entry(
                entry.name(),
                entry.group(),
                at(0),
                Optional.of(chain),
                Entry.Leases.UNKNOWN,
                1,
                Optional.of(span),
                sizes.apply(number)));
        doubtfulUntil = entry.base().orElseThrow().isDoubtful() ? now : doubtfulUntil;
      }
      whole = ended.isEmpty() ? Optional.of(new Span(Span.ALL, 0, first, now, 0)) : whole;
      object.store(
          new Point(
              now,
              first,
              new Point.Source(1, Duration.ofSeconds(1), 1, 1, 0, keys.keyId),
              object.append(Bytes.EMPTY),
              object.append(EndedSpan.encode(ended)),
              whole,
              List.copyOf(entries.values()),
              Optional.of(Duration.ofDays(1)),
              doubtfulUntil));
    }
  }

  Entry entry(String name, long point) throws IOException {
    return timeline().point(point).entry(name).orElseThrow();
  }

  /// Deletes the base that a keyspace has in a point.
  void deleteBase(String name, long point) throws IOException {
    Files.delete(folder.resolve(timeline().nameOf(entry(name, point).base().orElseThrow().name())));
  }

  void deletePoints(long first, long last) throws IOException {
    for (long point = first; point <= last; point++) {
      Files.delete(folder.resolve(timeline().nameOf(point)));
    }
  }

  void damage(Extent block) throws IOException {
    Path file = folder.resolve(timeline().nameOf(block.point()));
    byte[] bytes = Files.readAllBytes(file);
    bytes[(int) block.offset() + block.length() - 1] ^= 1;
    Files.write(file, bytes);
  }
}
