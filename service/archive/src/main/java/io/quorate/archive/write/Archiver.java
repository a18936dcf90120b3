package io.quorate.archive.write;

import io.quorate.api.archive.ClusterDescription;
import io.quorate.archive.format.Archive;
import io.quorate.archive.format.Point;
import io.quorate.archive.format.Timeline;
import io.quorate.archive.store.ArchiveException;
import io.quorate.archive.store.Cipher;
import io.quorate.archive.store.ObjectStore;
import io.quorate.archive.store.StoreRefusedException;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Stores a restore point of a cluster in each interval, until it is interrupted.
///
/// Points have consecutive numbers, and the store creates each name once. So of two archivers, one
/// stores the next point. The other stands by until no further point appears, and then continues
/// from the newest one, as after a restart.
public final class Archiver {
  /// The times of points come from this process's clock. A wrong one would mislead restores, and
  /// make the retention delete too much.
  private static final Duration CLOCK_DIFFERENCE_MAX = Duration.ofMinutes(5);

  /// An archiver stands by while the newest point is younger than so many of its intervals.
  private static final int INTERVALS_OF_TAKEOVER = 3;

  /// @param retention how far back restores can go
  public record Options(Duration interval, Duration retention) {}

  /// Is asked before each point, so that a rotated key is used without a restart.
  public interface Keys {
    Cipher read() throws IOException;
  }

  private final Host host;
  private final Members members;
  private final ObjectStore store;
  private final Keys keys;
  private final Options options;
  private final Reporter reporter;
  private final long id;
  private @Nullable PointWriter writer;

  /// Whether the writer's last point is known to be the newest in the store.
  private boolean isCurrent;

  private boolean hasCollided;
  private boolean hasStored;
  private String state = "";

  /// @param members a client for each endpoint
  public Archiver(
      Host host, List<EtcdClient> members, ObjectStore store, Keys keys, Options options) {
    this.host = host;
    this.members = new Members(members);
    this.store = store;
    this.keys = keys;
    this.options = options;
    this.reporter = new Reporter(host, this.members, store.location());
    this.id = host.environment().random().nextLong();
  }

  /// Before the first point, a failure that does not pass by itself ends the archiver, because it
  /// is probably a mistake in its options. After that, no failure of cluster or store does.
  public void run() throws IOException, InterruptedException {
    while (true) {
      long begun = host.environment().nanoTime();
      try {
        step();
      } catch (IOException | EtcdException e) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        if (!hasStored && isPermanent(e)) {
          throw e;
        }
        enter("cannot store a point, and tries again: " + e.getMessage());
      }
      long elapsed = host.environment().nanoTime() - begun;
      host.environment().sleep(Math.max(1, options.interval().toNanos() - elapsed));
    }
  }

  private static boolean isPermanent(Exception failure) {
    return failure instanceof EtcdException refusal
        ? !refusal.isTemporary() && !refusal.failure().code().equals("FAILED_PRECONDITION")
        : failure instanceof ArchiveException || failure instanceof StoreRefusedException;
  }

  private void enter(String next) {
    if (!next.equals(state)) {
      host.log().accept(next);
      state = next;
    }
  }

  private void step() throws IOException, InterruptedException {
    boolean wasCurrent = isCurrent;
    isCurrent = false;
    Cipher cipher = keys.read();
    ClusterDescription cluster = members.describe();
    PointWriter points = writer;
    if (points == null
        || !wasCurrent
        || !isRecent(points)
        || points.timeline().id() != cluster.getTimeline()) {
      points = reload(new Archive(store, cipher).create(cluster.getTimeline()));
      if (points == null) {
        enter("another archiver writes to %s; this one stands by".formatted(store.location()));
        return;
      }
      cluster = members.describe(); // it must not be older than the point
    }
    points.useCipher(cipher);
    check(cluster, points);
    if (!points.write(cluster)) {
      hasCollided = true;
      return;
    }
    isCurrent = true;
    hasStored = true;
    hasCollided = false;
    report(points);
  }

  private boolean isRecent(PointWriter points) {
    return points.last().filter(point -> !isOverdue(point)).isPresent();
  }

  private boolean isOverdue(Point point) {
    Duration limit = point.source().interval().multipliedBy(INTERVALS_OF_TAKEOVER);
    return host.now().isAfter(point.time().plus(limit));
  }

  /// Reads the newest point.
  ///
  /// @return null while another archiver is active
  private @Nullable PointWriter reload(Timeline timeline) throws IOException {
    Optional<Point> newest = timeline.newest();
    PointWriter former = writer;
    if (former != null && former.timeline().id() == timeline.id()) {
      if (newest.equals(former.last())) {
        return former;
      }
      if (newest.filter(point -> point.source().archiver() == id).isPresent()
          && newest.get().number() == former.last().map(Point::number).orElse(0L) + 1) {
        former.resume(newest.get());
        return former;
      }
      hasCollided = true;
    }
    if (former != null) {
      former.close();
      writer = null;
    }
    if (hasCollided
        && newest
            .filter(point -> point.source().archiver() != id && !isOverdue(point))
            .isPresent()) {
      return null;
    }
    writer = new PointWriter(host, members, options, id, timeline, newest);
    return writer;
  }

  private void check(ClusterDescription cluster, PointWriter points) throws IOException {
    if (cluster.getTimeline() != points.timeline().id()) {
      throw new IOException("the endpoints belong to different clusters, or one was just restored");
    }
    Duration ahead = Duration.ofMillis(host.clock().millis() - cluster.getTimeMillis());
    if (ahead.abs().compareTo(CLOCK_DIFFERENCE_MAX) > 0) {
      throw new ArchiveException(
          "the clocks of this machine and of a member differ by more than %d minutes; correct them"
              .formatted(CLOCK_DIFFERENCE_MAX.toMinutes()));
    }
    if (points
        .last()
        .map(Point::source)
        .filter(last -> last.reported() > cluster.getReportedPointsOrDefault(last.archive(), 0))
        .isPresent()) {
      throw new ArchiveException(
          "%s has later points of timeline %016x than this cluster knows, so the cluster runs on copies of older disks; archive it to another location"
              .formatted(store.location(), cluster.getTimeline()));
    }
  }

  private void report(PointWriter points) {
    Point point = points.last().orElseThrow();
    try {
      boolean isAhead = point.time().isAfter(host.now().plus(CLOCK_DIFFERENCE_MAX.multipliedBy(2)));
      reporter.report(point, points.endedSpans(), isAhead);
      enter(
          isAhead
              ? "a clock was wrong, and points cannot be chosen by their time until %s; archive to another location"
                  .formatted(point.time().truncatedTo(ChronoUnit.HOURS).plus(Duration.ofHours(1)))
              : "archiving timeline %016x of cluster %x to %s"
                  .formatted(points.timeline().id(), point.source().cluster(), store.location()));
    } catch (EtcdException e) {
      enter("stores points, but cannot tell the cluster: " + e.getMessage());
    }
  }
}
