package io.quorate.archive.write;

import com.google.protobuf.ByteString;
import io.quorate.api.archive.ArchiveCoverage;
import io.quorate.api.archive.ClusterDescription;
import io.quorate.api.archive.KeyspacePosition;
import io.quorate.api.archive.ReadPositionRequest;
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
import io.quorate.bytes.Bytes;
import io.quorate.bytes.DurationText;
import io.quorate.bytes.TimelineText;
import io.quorate.kv.RangeSize;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Continues one timeline of an archive. Its state is the last stored point, so it goes on from
/// there after any failure.
final class PointWriter {
  /// The times of points come from this process's clock. A wrong one would mislead restores, and
  /// make the retention delete too much.
  static final Duration CLOCK_DIFFERENCE_MAX = Duration.ofMinutes(5);

  private static final Duration ROUND_LIMIT_MIN = Duration.ofSeconds(2);

  /// Blocks and chains older than this are written again, so that the retention can delete their
  /// points, and old keys fall out of use.
  private static final Duration RENEWAL_AGE_MAX = Duration.ofDays(1);

  /// A base without links is written again more rarely, only to end unnoticed damage.
  private static final int IDLE_RENEWAL_AGES = 7;

  private final Host host;
  private final Members members;
  private final Archiver.Options options;
  private final long archiver;
  private final Problems problems;
  private final Cut cut;
  private final Bases bases;
  private final Retention retention;
  private final ChainCheck chains;
  private volatile Timeline timeline;
  private Optional<Point> last;
  private List<EndedSpan> endedSpans;

  /// Of the settings in the last point; empty if they are not known.
  private ByteString settingsHash = ByteString.EMPTY;

  /// By how much this process's clock is behind a member's. The later one dates a point, so that no
  /// point has writes from after its time.
  private Duration clockLag = Duration.ZERO;

  /// @param archiver identifies this process
  PointWriter(
      Host host,
      Members members,
      Archiver.Options options,
      long archiver,
      Timeline timeline,
      Optional<Point> last,
      RetentionPeriod period)
      throws IOException {
    this.host = host;
    this.members = members;
    this.options = options;
    this.archiver = archiver;
    this.timeline = timeline;
    this.last = last;
    this.endedSpans = last.isPresent() ? readEndedSpans(last.get()) : List.of();
    this.problems = new Problems(host.log());
    this.cut =
        new Cut(
            host,
            new Positions(members, timeline.id(), this::positionRequest),
            problems,
            options.interval().dividedBy(4),
            halfInterval());
    this.bases = new Bases(host, members, problems);
    this.retention = new Retention(host, period);
    this.chains = new ChainCheck(host);
  }

  private List<EndedSpan> readEndedSpans(Point point) throws IOException {
    try {
      return timeline.endedSpans(point);
    } catch (ArchiveException e) {
      host.log().accept(e.getMessage() + "; the times before the last gaps are given up");
      return List.of();
    }
  }

  Timeline timeline() {
    return timeline;
  }

  Optional<Point> last() {
    return last;
  }

  List<EndedSpan> endedSpans() {
    return endedSpans;
  }

  /// The changes of a dropped keyspace share their objects with those of others, which need them
  /// for one more renewal age. A second one covers the new bases and the passes of the retention.
  ArchiveCoverage.Terms terms() {
    Duration erasure =
        retention
            .period()
            .plus(renewalAge().plus(Point.ageMax(options.interval())).multipliedBy(2));
    return ArchiveCoverage.Terms.newBuilder()
        .setRetentionMillis(retention.promisedPeriod().toMillis())
        .setErasureMillis(erasure.toMillis())
        .addAllReadOptions(List.of("--timeline", TimelineText.of(timeline.id())))
        .addAllReadOptions(options.readOptions())
        .build();
  }

  /// @throws ArchiveException if the key file was replaced by one that cannot read the archive
  void useCipher(Cipher cipher) throws IOException {
    Timeline next = timeline.withCipher(cipher);
    if (last.isPresent() && cipher.keyId() != timeline.archive().cipher().keyId()) {
      var _ = next.timeOf(last.get().number());
    }
    timeline = next;
  }

  /// Goes on after a point whose creation has seemed to fail.
  void resume(Point stored) throws IOException {
    if (!last.equals(Optional.of(stored))) {
      endedSpans = readEndedSpans(stored);
      settingsHash = ByteString.EMPTY;
      note(stored);
    }
  }

  void close() {
    bases.close();
  }

  private Duration halfInterval() {
    return Collections.max(List.of(ROUND_LIMIT_MIN, options.interval().dividedBy(2)));
  }

  private long nextNumber() {
    return last.map(Point::number).orElse(0L) + 1;
  }

  /// Makes and stores the next point.
  ///
  /// @return false if another archiver has stored it
  boolean write(ClusterDescription cluster) throws IOException, InterruptedException {
    long describedNanos = host.environment().nanoTime();
    requireClock(host.now(), cluster, describedNanos);
    clockLag = Duration.ofMillis(Math.max(0, cluster.getTimeMillis() - host.clock().millis()));
    List<Entry> keyspaces = withChains(follow(knownKeyspaces(), cluster));
    var _ =
        host.await(
            bases.begin(timeline, nextNumber(), keyspaces, this::needsBaseAtOnce, this::needsBase),
            halfInterval());
    Settings settings = readSettings(cluster);
    Cut.Result positions = cut.take(keyspaces);
    requireClock(Collections.max(List.of(positions.time(), host.now())), cluster, describedNanos);
    // A transaction may have reached a keyspace that was created during the cut.
    ClusterDescription after = positions.isFirstRound() ? cluster : members.describe();
    if (after.getTimeline() != timeline.id()) {
      throw new IOException("the cluster has begun another timeline");
    }
    try (NewObject object = timeline.newPoint(nextNumber())) {
      ChangeCopy changes = new ChangeCopy(host, members, problems, timeline, options.interval());
      List<Entry> copied =
          changes.copy(object, follow(keyspaces, after), positions).stream()
              .map(bases::offerTo)
              .toList();
      return store(object, after, settings, copied, positions);
    } catch (IOException e) {
      last.ifPresent(newest -> retention.noteRefusal(timeline, newest, e));
      throw e;
    }
  }

  /// Is also called after the cut, because the clock may jump while a point is being made.
  private void requireClock(Instant own, ClusterDescription cluster, long describedNanos)
      throws ArchiveException {
    Instant ofMember =
        Instant.ofEpochMilli(cluster.getTimeMillis())
            .plusNanos(host.environment().nanoTime() - describedNanos);
    Duration ahead = Duration.between(ofMember, own);
    if (ahead.abs().compareTo(CLOCK_DIFFERENCE_MAX) > 0) {
      throw new ArchiveException(
          "the clocks of this machine and of a member differ by more than %s; correct them"
              .formatted(DurationText.exact(CLOCK_DIFFERENCE_MAX)));
    }
  }

  /// Decides before the cut which leases are written again, because the cut must then fetch them.
  private List<Entry> knownKeyspaces() {
    return last.stream()
        .flatMap(point -> point.entries().stream())
        .map(entry -> isOld(entry.leases().block()) ? entry.withoutLeases() : entry)
        .toList();
  }

  /// The keyspaces of the cluster, with what is known of them.
  private List<Entry> follow(List<Entry> known, ClusterDescription cluster) {
    Map<Long, Entry> byGroup = new HashMap<>();
    known.forEach(entry -> byGroup.put(entry.group(), entry));
    return cluster.getKeyspacesList().stream()
        .map(listed ->
            byGroup.getOrDefault(
                listed.getGroup(), Entry.of(listed.getName(), listed.getGroup(), host.now())))
        .toList();
  }

  /// A chain begins before its first base is read, so that no change after the base is missed.
  private List<Entry> withChains(List<Entry> keyspaces) throws IOException, InterruptedException {
    Map<Long, KeyspacePosition> positions =
        cut.positionsOf(keyspaces.stream().filter(entry -> entry.chain().isEmpty()).toList());
    return keyspaces.stream()
        .map(entry ->
            Optional.ofNullable(positions.get(entry.group()))
                .map(position -> entry.withChain(Chain.after(position.getRevision())))
                .orElse(entry))
        .toList();
  }

  private ReadPositionRequest positionRequest(Entry keyspace) {
    ReadPositionRequest.Builder request =
        ReadPositionRequest.newBuilder()
            .setTimeline(timeline.id())
            .setGroup(keyspace.group())
            .setArchive(timeline.archive().store().location())
            .setArchivedRevision(keyspace.chain().map(Chain::revision).orElse(0L))
            .setKeepMillis((int) Point.ageMax(options.interval()).toMillis());
    if (!keyspace.leases().equals(Entry.Leases.UNKNOWN)) {
      request.setKnownLeaseVersion(keyspace.leases().version());
    }
    return request.build();
  }

  /// A replica that gives the size of a keyspace also gives the digest of a base.
  private boolean needsBaseAtOnce(Entry keyspace) {
    Base base = keyspace.base().orElseThrow();
    return chains.isBroken(base) || (base.digest().isEmpty() && keyspace.size().isPresent());
  }

  /// What is wrong although points are stored; empty if nothing is known.
  String problem() {
    Point point = last.orElseThrow();
    long broken =
        point.entries().stream()
            .filter(entry -> entry.base().filter(chains::isBroken).isPresent())
            .count();
    if (broken > 0) {
      return "objects have disappeared (keyspaces that wait for a new base: %d)".formatted(broken);
    }
    return point.doubtfulUntil().equals(point.stamp())
        ? "bases from a release before 0.7 may lack keys, and the running archiver replaces them soon after all members run 0.7"
        : bases.problem().or(chains::problem).or(retention::problem).orElse("");
  }

  private boolean needsBase(Chain chain, Base base) {
    return Bases.isOutgrown(chain, base)
        || isOld(base.name().point(), chain.neededLinks() > 0 ? 1 : IDLE_RENEWAL_AGES)
        || base.keyId() != keyId();
  }

  private boolean isOld(Extent block) {
    return !block.isNone()
        && (isOld(block.point(), 1)
            || chains.mayLack(block)
            || last.orElseThrow().source().keyId() != keyId());
  }

  private int keyId() {
    return timeline.archive().cipher().keyId();
  }

  private boolean isOld(long point, int renewalAges) {
    return nextNumber() - point > renewalAges * renewalAge().dividedBy(options.interval());
  }

  private Duration renewalAge() {
    return Collections.min(List.of(RENEWAL_AGE_MAX, retention.period()));
  }

  private boolean store(
      NewObject object,
      ClusterDescription cluster,
      Settings settings,
      List<Entry> keyspaces,
      Cut.Result cut)
      throws IOException {
    Instant earliest = last.map(point -> point.time().plusMillis(1)).orElse(Instant.EPOCH);
    Stamp stamp =
        new Stamp(nextNumber(), Collections.max(List.of(earliest, cut.time().plus(clockLag))));
    SpanList spans = new SpanList(endedSpans, stamp, Point.ageMax(options.interval()));
    endSpansOfDropped(keyspaces, spans);
    List<Entry> entries = new ArrayList<>();
    for (Entry keyspace : keyspaces) {
      entries.add(complete(object, keyspace, cut.positions().get(keyspace.group()), spans));
    }
    Optional<Span> whole = last.flatMap(Point::whole);
    if (cut.isSettled() && entries.stream().allMatch(entry -> entry.isIn(stamp.point()))) {
      whole = Optional.of(spans.extend(whole, Span.ALL, 0, 0));
    }
    Stamp oldest = Stamp.later(last.map(Point::oldest).orElse(stamp), retention.oldest());
    List<EndedSpan> ended = spans.endedSince(oldest);
    Point point =
        new Point(
            stamp,
            oldest,
            source(cluster),
            settings.changed.isPresent()
                ? object.append(settings.changed.get())
                : last.orElseThrow().settings(),
            spansBlock(object, ended),
            whole,
            entries,
            Optional.of(retention.period()),
            doubtfulUntil(stamp, entries));
    if (!object.store(point)) {
      return false;
    }
    endedSpans = ended;
    settingsHash = settings.hash;
    note(point);
    return true;
  }

  private Stamp doubtfulUntil(Stamp now, List<Entry> entries) {
    return entries.stream().anyMatch(entry -> entry.isDoubtfulIn(now.point()))
        ? now
        : last.map(Point::doubtfulUntil).orElse(Stamp.ZERO);
  }

  private Point.Source source(ClusterDescription cluster) {
    long archive =
        last.map(point -> point.source().archive())
            .orElseGet(host.environment().random()::nextLong);
    return new Point.Source(
        archiver,
        options.interval(),
        cluster.getClusterId(),
        archive,
        cluster.getReportedPointsOrDefault(archive, 0),
        keyId());
  }

  private void endSpansOfDropped(List<Entry> keyspaces, SpanList spans) {
    Set<Long> groups = keyspaces.stream().map(Entry::group).collect(Collectors.toSet());
    last.stream()
        .flatMap(point -> point.entries().stream())
        .filter(entry -> !groups.contains(entry.group()))
        .forEach(dropped -> dropped.span().ifPresent(spans::end));
  }

  /// Adds the keyspace to the point, if its chain has a base and has reached the cut.
  private static Entry complete(
      NewObject object, Entry entry, @Nullable KeyspacePosition position, SpanList spans)
      throws IOException {
    if (position == null
        || entry.base().isEmpty()
        || entry.chain().orElseThrow().revision() != position.getRevision()) {
      return entry;
    }
    Entry.Leases leases = entry.leases();
    if (leases.version() != position.getLeaseVersion()) {
      Bytes granted = Versions.encodeLeases(position.getLeasesList());
      leases =
          new Entry.Leases(
              position.getLeaseVersion(), granted.isEmpty() ? Extent.NONE : object.append(granted));
    }
    Span span = spans.extend(entry.span(), entry.name(), entry.group(), position.getRevision());
    return new Entry(
        entry.name(),
        entry.group(),
        entry.listedAt(),
        entry.chain(),
        leases,
        position.getEpoch(),
        Optional.of(span),
        position.hasSize()
            ? Optional.of(
                new RangeSize(position.getSize().getKeys(), position.getSize().getValueBytes()))
            : Optional.empty());
  }

  /// @param changed empty if the block of the last point serves again
  private record Settings(ByteString hash, Optional<Bytes> changed) {}

  /// Is called between the description and the cut. A keyspace that is in both has existed all the
  /// time, so the settings under its name are not those of another tenant.
  private Settings readSettings(ClusterDescription cluster) {
    Optional<Extent> stored = last.map(Point::settings).filter(block -> !isOld(block));
    return new Settings(
        cluster.getSettingsHash(),
        stored.isPresent() && settingsHash.equals(cluster.getSettingsHash())
            ? Optional.empty()
            : Optional.of(Bytes.wrap(members.settings().toByteArray())));
  }

  private Extent spansBlock(NewObject object, List<EndedSpan> ended) throws IOException {
    if (ended.isEmpty()) {
      return Extent.NONE;
    }
    Optional<Extent> stored = last.map(Point::endedSpans).filter(block -> !isOld(block));
    return stored.isPresent() && hasWritten() && ended.equals(endedSpans)
        ? stored.get()
        : object.append(EndedSpan.encode(ended));
  }

  /// The first point of a writer does not rely on the blocks that it has found.
  private boolean hasWritten() {
    return !settingsHash.isEmpty();
  }

  private void note(Point stored) {
    last = Optional.of(stored);
    bases.settle(stored);
    problems.resolve(stored);
    retention.follow(timeline, stored);
    chains.follow(timeline, stored);
  }
}
