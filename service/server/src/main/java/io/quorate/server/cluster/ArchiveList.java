package io.quorate.server.cluster;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.archive.ArchiveCoverage;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The last report of each archiver. It is replicated, so that every member notices an archiver
/// that has stopped, also after a restart. Immutable.
///
/// @param points the last one of each archive, also of forgotten ones; the latest report comes
///   last. An archive notes its number, and so recognizes a copy of the cluster that has the same
///   timeline
public record ArchiveList(SortedMap<String, Entry> byLocation, List<ReportedPoint> points) {
  public static final ArchiveList EMPTY = new ArchiveList(new TreeMap<>(), List.of());

  private static final int POINTS_MAX = 64;

  /// @param archiveId stays the same if an archive is moved to another location
  public record ReportedPoint(long archiveId, long number) {
    Encoder writeTo(Encoder out) {
      return out.u64(archiveId).u64(number);
    }

    static ReportedPoint read(Decoder<IOException> in) throws IOException {
      return new ReportedPoint(in.u64(), in.u64());
    }
  }

  /// The report of a further archive has no effect.
  public static final int ARCHIVES_MAX = 8;

  /// Stands for all keyspaces together.
  public static final String ALL_KEYSPACES = "*";

  /// @param pointTime that of the last stored point, by the clock of a member
  /// @param ageMax from this age of the point on, the archive is behind
  /// @param behind the keyspaces that are missing in the recent points
  /// @param coverage an encoded [ArchiveCoverage]
  public record Entry(
      String location, Instant pointTime, Duration ageMax, List<String> behind, Bytes coverage) {
    public Entry {
      behind = List.copyOf(behind);
    }

    public ArchiveCoverage decodedCoverage() {
      try {
        return ArchiveCoverage.parseFrom(coverage.asBuffer());
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException("a member has encoded the coverage", e);
      }
    }

    public Duration ageAt(Instant now) {
      return now.isAfter(pointTime) ? Duration.between(pointTime, now) : Duration.ZERO;
    }

    Encoder writeTo(Encoder out) {
      out.text(location).u64(pointTime.toEpochMilli()).u64(ageMax.toMillis()).u32(behind.size());
      behind.forEach(out::text);
      return out.u32(coverage.length()).raw(coverage);
    }

    static Entry read(Decoder<IOException> in) throws IOException {
      String location = in.text();
      Instant pointTime = Instant.ofEpochMilli(in.u64());
      Duration ageMax = Duration.ofMillis(in.u64());
      List<String> behind = new ArrayList<>();
      for (int count = in.u32(); count > 0; count--) {
        behind.add(in.text());
      }
      return new Entry(location, pointTime, ageMax, behind, Bytes.wrap(in.raw(in.u32()).toArray()));
    }
  }

  public ArchiveList {
    byLocation = Collections.unmodifiableSortedMap(new TreeMap<>(byLocation));
    points = List.copyOf(points);
  }

  public List<Entry> entries() {
    return List.copyOf(byLocation.values());
  }

  ArchiveList after(ArchiveCommand command) {
    SortedMap<String, Entry> next = new TreeMap<>(byLocation);
    return switch (command) {
      case ArchiveCommand.Forget(var location) -> {
        next.remove(location);
        yield new ArchiveList(next, points);
      }
      case ArchiveCommand.Report(var archive, var point) -> {
        next.merge(archive.location, archive, ArchiveList::replace);
        yield next.size() > ARCHIVES_MAX ? this : new ArchiveList(next, pointsWith(point));
      }
    };
  }

  /// A number never falls, although reports may overtake each other.
  private List<ReportedPoint> pointsWith(ReportedPoint reported) {
    List<ReportedPoint> next = new ArrayList<>();
    long number = reported.number;
    for (ReportedPoint each : points) {
      if (each.archiveId == reported.archiveId) {
        number = Math.max(number, each.number);
      } else {
        next.add(each);
      }
    }
    next.add(new ReportedPoint(reported.archiveId, number));
    return next.subList(Math.max(0, next.size() - POINTS_MAX), next.size());
  }

  private static Entry replace(Entry former, Entry next) {
    Bytes coverage = next.coverage.isEmpty() ? former.coverage : next.coverage;
    return new Entry(next.location, next.pointTime, next.ageMax, next.behind, coverage);
  }

  void writeTo(Encoder out) {
    out.u32(points.size());
    points.forEach(point -> point.writeTo(out));
    out.u32(byLocation.size());
    byLocation.values().forEach(archive -> archive.writeTo(out));
  }

  static ArchiveList read(Decoder<IOException> in) throws IOException {
    List<ReportedPoint> points = new ArrayList<>();
    for (int count = in.u32(); count > 0; count--) {
      points.add(ReportedPoint.read(in));
    }
    SortedMap<String, Entry> byLocation = new TreeMap<>();
    for (int count = in.u32(); count > 0; count--) {
      Entry archive = Entry.read(in);
      byLocation.put(archive.location, archive);
    }
    return new ArchiveList(byLocation, points);
  }
}
