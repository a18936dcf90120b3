package io.quorate.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnknownFieldSet;
import io.quorate.api.auth.Role;
import io.quorate.api.auth.User;
import io.quorate.api.etcd.AlarmMember;
import io.quorate.api.keyspace.SavedKeyspace;
import io.quorate.backup.bbolt.BoltFile;
import io.quorate.backup.bbolt.Bucket;
import io.quorate.backup.bbolt.EntryVisitor;
import io.quorate.backup.bbolt.InvalidBoltFileException;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.kv.KeyDigest;
import io.quorate.kv.KeyValue;
import io.quorate.kv.Lease;
import io.quorate.kv.format.EtcdRecord;
import io.quorate.kv.format.EtcdRecord.Revision;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/// A backup in etcd's format: what `etcdctl snapshot save` or Quorate has written, or the file
/// `member/snap/db` of a stopped etcd server.
///
/// Changes are read one at a time, so the memory does not depend on the size of the file.
/// Everything is checked before it is used: a damaged file results in an [InvalidBackupException].
/// Used by one thread.
public final class EtcdBackup implements Backup {
  /// The keyspace in etcd's own buckets, if the file is the backup of a cluster.
  private static final String FIRST_KEYSPACE = "default";

  private final Path path;
  private final FileChannel channel;
  private final BoltFile file;
  private final long revision;
  private final long compactRevision;
  private final boolean mayBeBehind;
  private final long logIndex;

  /// Of the names of this keyspace's buckets.
  private final String prefix;

  private final Optional<Origin> origin;

  /// Whether Quorate has written the file. An etcd server that was restored from our file keeps our
  /// entries, and its own backups have them with other keys. It adds its members and log index,
  /// which shows that.
  private final boolean isOurs;

  private final SortedMap<String, Long> reachedRevisions;
  private final Optional<KeyDigest> digest;
  private boolean checksDigest = true;

  /// Whether etcd was still removing what its last compaction makes obsolete.
  private final boolean isCompacting;

  /// Known after the changes were read once.
  private OptionalLong keyCount = OptionalLong.empty();

  private @Nullable SequencedMap<FurtherKeyspace, EtcdBackup> further;

  /// @param first the first keyspace of the file; null if this is that one
  /// @param name of a further keyspace
  private EtcdBackup(
      Path path, FileChannel channel, BoltFile file, @Nullable EtcdBackup first, String name)
      throws IOException {
    this.path = path;
    this.channel = channel;
    this.file = file;
    this.prefix = first == null ? "" : Buckets.prefix(name);
    Optional<Bucket> keys = file.bucket(prefix + Buckets.KEY);
    if (keys.isEmpty()) {
      throw new InvalidBackupException(path, "no etcd server has written this database");
    }
    Map<Bytes, Bytes> meta = entries(Buckets.META);
    // A compaction that was scheduled goes on when the server starts again.
    this.compactRevision =
        Math.max(
            compaction(meta, Buckets.SCHEDULED_COMPACTION),
            compaction(meta, Buckets.FINISHED_COMPACTION));
    this.mayBeBehind = meta.containsKey(Buckets.WITHOUT_LEADER);
    this.logIndex = meta.getOrDefault(Buckets.LOG_INDEX, Bytes.EMPTY).word(0);
    this.isCompacting = compaction(meta, Buckets.FINISHED_COMPACTION) < compactRevision;
    this.isOurs = logIndex == EtcdBackupWriter.LOG_INDEX && members().isEmpty();
    Map<Bytes, Bytes> ours = isOurs ? meta : Map.of();
    this.origin = first == null ? ownOrigin(meta) : Optional.of(first.originOf(name));
    this.reachedRevisions = first == null ? readReachedRevisions(ours) : first.reachedRevisions;
    this.digest = readDigest(ours);
    Optional<Bytes> last = keys.get().lastKey();
    long lastChange = last.isPresent() ? Revision.read(last.get(), this::invalid).main() : 1;
    // A compaction can remove the last change, if it is a deletion.
    this.revision = Math.max(lastChange, compactRevision);
  }

  private Optional<KeyDigest> readDigest(Map<Bytes, Bytes> meta) throws IOException {
    Bytes value = meta.get(Buckets.DIGEST);
    return value == null
        ? Optional.empty()
        : Optional.of(KeyDigest.read(Decoder.of(value, this::invalid)));
  }

  private SortedMap<String, Long> readReachedRevisions(Map<Bytes, Bytes> meta) throws IOException {
    SortedMap<String, Long> reached = new TreeMap<>();
    Decoder<IOException> in =
        Decoder.of(meta.getOrDefault(Buckets.REACHED_REVISIONS, Bytes.EMPTY), this::invalid);
    while (!in.atEnd()) {
      reached.put(in.text(), in.u64());
    }
    return Collections.unmodifiableSortedMap(reached);
  }

  private Origin originOf(String keyspace) {
    return origin.map(first -> first.withKeyspace(keyspace)).orElse(Origin.named(keyspace));
  }

  private Optional<Origin> ownOrigin(Map<Bytes, Bytes> meta) throws IOException {
    if (!isOurs) {
      return Optional.empty();
    }
    boolean isOfCluster = file.names().stream().anyMatch(Buckets.FURTHER_KEYS.asMatchPredicate());
    return Origin.read(meta)
        .or(() -> Optional.of(Origin.named(FIRST_KEYSPACE)).filter(_ -> isOfCluster));
  }

  private long compaction(Map<Bytes, Bytes> meta, Bytes name) throws IOException {
    Bytes value = meta.get(name);
    return value == null ? -1 : Revision.read(value, this::invalid).main();
  }

  /// Opens a backup and compares it with its SHA-256, for which it reads the file once.
  public static EtcdBackup open(Path path) throws IOException {
    return open(path, true);
  }

  /// Opens a backup that may have no SHA-256, such as a copy of a server's database, or a wrong
  /// one.
  public static EtcdBackup openUnverified(Path path) throws IOException {
    return open(path, false);
  }

  private static EtcdBackup open(Path path, boolean verified) throws IOException {
    if (Files.isDirectory(path)) {
      throw new InvalidBackupException(path, "it is a folder");
    }
    FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
    try {
      requireUncompressed(path, channel);
      long length = channel.size();
      boolean hasHash = Sha256.isAppended(length);
      long databaseBytes = hasHash ? length - Sha256.BYTES : length;
      if (verified) {
        verify(path, channel, databaseBytes, hasHash);
      }
      return new EtcdBackup(
          path, channel, BoltFile.open(channel, databaseBytes), null, FIRST_KEYSPACE);
    } catch (InvalidBoltFileException e) {
      channel.close();
      throw new InvalidBackupException(path, e.reason());
    } catch (Throwable e) {
      channel.close();
      throw e;
    }
  }

  private static void requireUncompressed(Path path, FileChannel channel) throws IOException {
    ByteBuffer magic = ByteBuffer.allocate(Short.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    if (channel.size() > 0
        && channel.read(magic, 0) == Short.BYTES
        && magic.getChar(0) == GZIPInputStream.GZIP_MAGIC) {
      throw new InvalidBackupException(path, "it is compressed; unpack it with gunzip first");
    }
  }

  /// Compares a backup with its SHA-256. Another thread may read the backup meanwhile.
  public static void verify(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      long length = channel.size();
      boolean hasHash = Sha256.isAppended(length);
      verify(path, channel, hasHash ? length - Sha256.BYTES : length, hasHash);
    }
  }

  private static void verify(Path path, FileChannel channel, long databaseBytes, boolean hasHash)
      throws IOException {
    if (!hasHash) {
      throw new InvalidBackupException(
          path, "it does not end with a SHA-256, so it is incomplete or a copy of a database");
    }
    if (!Sha256.of(channel, databaseBytes).equals(Sha256.appended(channel, databaseBytes))) {
      throw new InvalidBackupException(path, "its content does not match its SHA-256");
    }
  }

  /// The file.
  @Override
  public Path path() {
    return path;
  }

  /// The other keyspaces in a backup of a whole cluster, sorted by name. They are read from the
  /// same file, and need not be closed.
  @Override
  public SequencedMap<FurtherKeyspace, EtcdBackup> furtherKeyspaces() throws IOException {
    if (further == null) {
      further = Collections.unmodifiableSequencedMap(findFurtherKeyspaces());
    }
    return further;
  }

  /// This keyspace, and then the further ones.
  public List<EtcdBackup> keyspaces() throws IOException {
    return Stream.concat(Stream.of(this), furtherKeyspaces().values().stream()).toList();
  }

  private SequencedMap<FurtherKeyspace, EtcdBackup> findFurtherKeyspaces() throws IOException {
    SequencedMap<FurtherKeyspace, EtcdBackup> all = new LinkedHashMap<>();
    for (String bucket : file.names()) {
      Matcher matcher = Buckets.FURTHER_KEYS.matcher(bucket);
      if (matcher.matches()) {
        String name = matcher.group(1);
        EtcdBackup keys;
        try {
          keys = new EtcdBackup(path, channel, file, this, name);
        } catch (InvalidBoltFileException e) {
          throw invalid(e.reason());
        }
        Map<Bytes, Bytes> meta = keys.entries(Buckets.META);
        String engine = meta.getOrDefault(Buckets.ENGINE, Bytes.EMPTY).toUtf8();
        all.put(
            new FurtherKeyspace(
                name, engine, meta.getOrDefault(Buckets.QUOTA, Bytes.EMPTY).word(0)),
            keys);
      }
    }
    return all;
  }

  @Override
  public Bytes settings() throws IOException {
    return entries(Buckets.META).getOrDefault(Buckets.SETTINGS, Bytes.EMPTY);
  }

  @Override
  public Optional<SavedKeyspace> description() throws IOException {
    Bytes message = entries(Buckets.META).get(Buckets.DESCRIPTION);
    return message == null || !isOurs
        ? Optional.empty()
        : Optional.of(parse(SavedKeyspace.parser(), message));
  }

  @Override
  public long term() throws IOException {
    long ofEtcd = entries(Buckets.META).getOrDefault(Buckets.LOG_TERM, Bytes.EMPTY).word(0);
    return Math.max(ofEtcd, origin.map(Origin::epoch).orElse(0L));
  }

  @Override
  public Bytes usedRevisions() throws IOException {
    return entries(Buckets.META).getOrDefault(Buckets.USED_REVISIONS, Bytes.EMPTY);
  }

  @Override
  public SortedMap<String, Long> reachedRevisions() {
    return reachedRevisions;
  }

  @Override
  public long revisionAfter(long bump) {
    long reached =
        origin.map(saved -> reachedRevisions.getOrDefault(saved.keyspace(), 0L)).orElse(0L);
    return bump == 0 ? revision : Math.max(revision, reached) + bump;
  }

  /// Whether the file has the digest of its source, with which [#changes] compares it.
  public boolean hasDigest() {
    return digest.isPresent();
  }

  /// Accepts all keyspaces of the file even if they differ from their digests.
  public void ignoreDigests() throws IOException {
    keyspaces().forEach(each -> each.checksDigest = false);
  }

  /// A warning if this keyspace [may lack keys][KeyDigest#isNeededAt].
  public Optional<String> doubt() {
    return isOurs && digest.isEmpty() && KeyDigest.isNeededAt(revision)
        ? Optional.of(
            "%s may lack keys, because a release before 0.7 has copied it above revision 2,147,483,648; compare the number of keys with another source, or run 'quorate archive verify' if it is from an archive"
                .formatted(label()))
        : Optional.empty();
  }

  /// The [#doubt] of each keyspace in the file.
  public List<String> doubts() throws IOException {
    return keyspaces().stream().flatMap(each -> each.doubt().stream()).toList();
  }

  private String label() {
    return origin.map(saved -> "keyspace " + saved.keyspace()).orElse("the keyspace");
  }

  /// Where the keys come from. Empty if etcd has written the file, or if a release before 0.6 has
  /// written it with only one keyspace.
  public Optional<Origin> origin() {
    return origin;
  }

  /// Whether the file says that the keys are those of this keyspace.
  public boolean isOf(String keyspace) {
    return origin.filter(saved -> saved.keyspace().equals(keyspace)).isPresent();
  }

  /// The origin, revision and number of keys, for messages.
  public String describe() throws IOException {
    return "%s (revision %d, keys: %,d)"
        .formatted(origin.map(Origin::toString).orElse(Origin.UNKNOWN), revision, keys());
  }

  /// The number of keys at the last revision. Reads the changes, unless they have been read.
  public long keys() throws IOException {
    if (keyCount.isEmpty() && isCompacting) {
      keyCount = OptionalLong.of(distinctKeys());
    } else if (keyCount.isEmpty()) {
      changes((_, _) -> {});
    }
    return keyCount.orElseThrow();
  }

  private long distinctKeys() throws IOException {
    Set<Bytes> keys = new HashSet<>();
    changes((change, _) -> {
      if (change.isDeletion()) {
        keys.remove(change.key());
      } else {
        keys.add(Bytes.wrap(change.key().toArray())); // without the value's buffer
      }
    });
    return keys.size();
  }

  /// The revision of the last change.
  @Override
  public long revision() {
    return revision;
  }

  /// The revision of the last compaction; -1 if there was none. If it was not complete, the backup
  /// still has some changes that it makes obsolete.
  @Override
  public long compactRevision() {
    return compactRevision;
  }

  /// The index of the last entry of the server's log whose changes are here.
  long logIndex() {
    return logIndex;
  }

  /// Whether a member without a leader has written the backup. Then the cluster may have had later
  /// changes.
  public boolean mayBeBehind() {
    return mayBeBehind;
  }

  /// Reads all changes in the order of their revisions. At their end, it compares them with the
  /// digest of their source.
  @Override
  public void changes(ChangeVisitor visitor) throws IOException {
    KeyCount count = new KeyCount(compactRevision);
    KeyDigest.Builder found = new KeyDigest.Builder();
    forEach(
        Buckets.KEY,
        (key, message) -> {
          Revision at = Revision.read(key, this::invalid);
          KeyValue change = EtcdRecord.read(at, message, this::invalid);
          // `etcdutl snapshot restore --bump-revision` adds a record without a key.
          if (!change.key().isEmpty()) {
            check(at, change);
            count.add(change);
            found.add(change);
            visitor.visit(change, (int) at.sub());
          }
        });
    if (checksDigest && digest.isPresent() && !digest.get().equals(found.build())) {
      throw invalid(
          "%s has %s, but its source had %s".formatted(label(), found.build(), digest.get()));
    }
    if (!isCompacting) {
      keyCount = OptionalLong.of(count.keys());
    }
  }

  private void check(Revision at, KeyValue change) throws InvalidBackupException {
    boolean isPut =
        change.version() > 0
            && change.createRevision() > 0
            && change.createRevision() <= change.modRevision();
    if (isPut == at.isDeletion() || at.sub() > Integer.MAX_VALUE) {
      throw invalid("the change of revision %d/%d is damaged".formatted(at.main(), at.sub()));
    }
  }

  /// The leases in the order of their ids, numbered from 1.
  @Override
  public List<Lease> leases() throws IOException {
    List<Lease> leases = new ArrayList<>();
    forEach(
        Buckets.LEASE,
        (key, message) -> {
          UnknownFieldSet fields =
              parse(UnknownFieldSet.getDefaultInstance().getParserForType(), message);
          List<Long> ttl = fields.getField(Buckets.LEASE_TTL_FIELD).getVarintList();
          if (key.length() != Long.BYTES || ttl.isEmpty()) {
            throw invalid("lease %s is damaged".formatted(key));
          }
          leases.add(new Lease(key.word(0), leases.size() + 1, ttl.getLast()));
        });
    return leases;
  }

  @Override
  public EtcdUsers users() throws IOException {
    Map<Bytes, Bytes> auth = entries(Buckets.AUTH);
    Bytes revisionOfUsers = auth.getOrDefault(Buckets.AUTH_REVISION, Bytes.EMPTY);
    return new EtcdUsers(
        auth.getOrDefault(Buckets.AUTH_ENABLED, Bytes.EMPTY).equals(Buckets.ENABLED),
        Math.max(revisionOfUsers.word(0), EtcdUsers.NONE.revision()),
        messages(Buckets.USERS, User.parser()),
        messages(Buckets.ROLES, Role.parser()));
  }

  /// The alarms of the server. A backup has none.
  public List<AlarmMember> alarms() throws IOException {
    List<AlarmMember> alarms = new ArrayList<>();
    forEach(Buckets.ALARM, (alarm, _) -> alarms.add(parse(AlarmMember.parser(), alarm)));
    return alarms;
  }

  /// The members of the server's cluster, each as etcd's JSON.
  List<String> members() throws IOException {
    List<String> members = new ArrayList<>();
    forEach(Buckets.MEMBERS, (_, member) -> members.add(member.toUtf8()));
    return members;
  }

  private <T> List<T> messages(String bucket, Parser<T> parser) throws IOException {
    List<T> messages = new ArrayList<>();
    forEach(bucket, (_, message) -> messages.add(parse(parser, message)));
    return messages;
  }

  private <T> T parse(Parser<T> parser, Bytes message) throws InvalidBackupException {
    try {
      return parser.parseFrom(message.toArray());
    } catch (InvalidProtocolBufferException e) {
      throw invalid("%s is damaged: %s".formatted(message, e.getMessage()));
    }
  }

  /// A bucket with few entries.
  BoltFile database() {
    return file;
  }

  Map<Bytes, Bytes> entries(String bucket) throws IOException {
    Map<Bytes, Bytes> entries = new HashMap<>();
    forEach(bucket, entries::put);
    return entries;
  }

  /// Older servers do not have all buckets.
  void forEach(String bucket, EntryVisitor visitor) throws IOException {
    Optional<Bucket> found = file.bucket(prefix + bucket);
    try {
      if (found.isPresent()) {
        found.get().forEach(visitor);
      }
    } catch (InvalidBoltFileException e) {
      throw invalid(e.reason());
    }
  }

  private InvalidBackupException invalid(String reason) {
    return new InvalidBackupException(path, reason);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
