package io.quorate.archive.read;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.Entry;
import io.quorate.archive.format.Point;
import io.quorate.archive.format.Span;
import io.quorate.archive.format.Timeline;
import io.quorate.archive.store.ArchiveException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Chooses what to restore from the timelines of an archive. Each method throws an
/// [ArchiveException] that says what can be restored instead, if the archive lacks what is wanted.
public final class Catalog {
  /// Stands for the newest point.
  public static final Instant LATEST = Instant.MAX;

  /// A command on znodes may span revisions.
  private static final String KEYSPACE_OF_ZNODES = "zookeeper";

  private record Candidate(Coverage coverage, Span span) {}

  private final String location;
  private final List<Coverage> timelines;

  private Catalog(String location, List<Coverage> timelines) {
    this.location = location;
    this.timelines = timelines;
  }

  /// @param only the timeline that the user has chosen
  public static Catalog of(Archive archive, OptionalLong only) throws IOException {
    String location = archive.store().location();
    List<Long> ids = archive.timelines();
    if (only.isPresent() && !ids.contains(only.getAsLong())) {
      throw new ArchiveException(
          "%s has no timeline %016x; it has %s"
              .formatted(location, only.getAsLong(), names(ids.stream())));
    }
    List<Coverage> timelines = new ArrayList<>();
    for (long id : only.isPresent() ? List.of(only.getAsLong()) : ids) {
      try {
        Timeline timeline = archive.open(id);
        timeline.newest().ifPresent(newest -> timelines.add(new Coverage(timeline, newest)));
      } catch (ArchiveException e) {
        throw only.isPresent() || ids.size() == 1
            ? e
            : new ArchiveException(
                "%s. --timeline reads only one of %s"
                    .formatted(e.getMessage(), names(ids.stream())));
      }
    }
    if (timelines.isEmpty()) {
      throw new ArchiveException(location + " has no restore point yet");
    }
    timelines.sort(Comparator.comparing(each -> each.newest().time()));
    return new Catalog(location, timelines);
  }

  private static String names(Stream<Long> timelines) {
    return timelines.map("%016x"::formatted).collect(Collectors.joining(", "));
  }

  /// The one with the newest point comes last.
  public List<Coverage> timelines() {
    return timelines;
  }

  /// One keyspace, as the last point at or before a time has it.
  public Selection keyspaceAt(String name, Instant time) throws IOException {
    Candidate chosen = choose(requireName(name), time);
    Point point = chosen.coverage.lastWith(name, chosen.coverage.pointAt(chosen.span, time));
    Selection.State state = Selection.State.at(point, point.entry(name).orElseThrow());
    return new Selection(chosen.coverage.timeline(), point, List.of(state), List.of());
  }

  /// All keyspaces, as the last whole point at or before a time has them.
  public Selection clusterAt(Instant time) throws IOException {
    Candidate chosen = choose(Span.ALL, time);
    Point point = chosen.coverage.lastWith(Span.ALL, chosen.coverage.pointAt(chosen.span, time));
    List<Selection.State> states =
        point.entries().stream().map(entry -> Selection.State.at(point, entry)).toList();
    Point newest = chosen.coverage.newest();
    if (time.equals(LATEST) && !chosen.coverage.mayHave(chosen.span, newest.time())) {
      throw new ArchiveException(
          "the points after %s lack keyspaces, or have transactions in part. Give that time, or use --allow-partial for the newest point, of %s"
              .formatted(point.time(), newest.time()));
    }
    return new Selection(chosen.coverage.timeline(), point, states, List.of());
  }

  /// The last point at or before a time. A keyspace that it lacks comes from an earlier one.
  public Selection partialClusterAt(Instant time) throws IOException {
    List<Candidate> candidates =
        timelines.stream().map(each -> new Candidate(each, each.allPoints())).toList();
    List<Candidate> found =
        candidates.stream()
            .filter(each -> time.equals(LATEST) || each.coverage.mayHave(each.span, time))
            .toList();
    if (found.isEmpty()) {
      throw outside("restore point", time, candidates);
    }
    Candidate chosen = single(found, time);
    Point point = chosen.coverage.pointAt(chosen.span, time);
    List<String> warnings = new ArrayList<>();
    List<Selection.State> states = new ArrayList<>();
    for (Entry entry : point.entries()) {
      if (entry.span().isPresent()) {
        Point own = chosen.coverage.lastWith(entry.name(), point);
        states.add(Selection.State.at(own, own.entry(entry.name()).orElseThrow()));
        if (own.number() != point.number()) {
          warnings.add("keyspace %s is from %s".formatted(entry.name(), own.time()));
        }
      } else if (entry.equals(point.entries().getFirst())) {
        throw new ArchiveException(
            "no point up to %s has keyspace %s".formatted(point.time(), entry.name()));
      } else {
        warnings.add("keyspace %s is missing".formatted(entry.name()));
      }
    }
    if (point.whole().filter(span -> span.last().equals(point.stamp())).isEmpty()) {
      warnings.add("transactions over keyspaces may be in some of their keyspaces only");
    }
    return new Selection(chosen.coverage.timeline(), point, states, warnings);
  }

  /// One keyspace at a revision.
  public Selection keyspaceAtRevision(String name, long revision) throws IOException {
    List<Selection> found = new ArrayList<>();
    NavigableSet<Long> restorable = new TreeSet<>();
    Set<List<Long>> searched = new HashSet<>();
    for (Candidate each : candidates(requireName(name))) {
      restorable.add(each.span.revision());
      if (each.span.revision() >= revision
          && searched.add(List.of(each.coverage.timeline().id(), each.span.group()))) {
        Point point = each.coverage.firstWith(each.span, revision);
        var state = new Selection.State(point.entry(name).orElseThrow(), point.stamp(), revision);
        restorable.add(state.base().revision());
        if (state.base().revision() <= revision) {
          found.add(new Selection(each.coverage.timeline(), point, List.of(state), List.of()));
        }
      }
    }
    if (found.size() != 1) {
      throw new ArchiveException(
          found.isEmpty()
              ? "%s lacks revision %d of keyspace %s; %s"
                  .formatted(location, revision, name, nearest("revision", restorable, revision))
              : "%d keyspaces named %s have had revision %d; choose with --timeline, or use --at"
                  .formatted(found.size(), name, revision));
    }
    if (name.equals(KEYSPACE_OF_ZNODES)
        && found.getFirst().keyspaces().getFirst().isBetweenPoints()) {
      throw new ArchiveException("znodes can be restored only to a point; use --at");
    }
    return found.getFirst();
  }

  private Candidate choose(String name, Instant time) throws IOException {
    List<Candidate> found = new ArrayList<>();
    for (Coverage each : timelines) {
      (time.equals(LATEST) ? each.lastSpanOf(name) : each.spanAt(name, time))
          .ifPresent(span -> found.add(new Candidate(each, span)));
    }
    if (found.isEmpty()) {
      List<Candidate> all = candidates(name);
      throw name.equals(Span.ALL)
          ? new ArchiveException(
              outside("point with all keyspaces", time, all).getMessage()
                  + ". --allow-partial also accepts points that lack some")
          : outside("point with keyspace " + name, time, all);
    }
    return single(found, time);
  }

  /// Refuses if another cluster was archived at that time, even one without the keyspace: it may be
  /// the one that the user means.
  private Candidate single(List<Candidate> found, Instant time) throws ArchiveException {
    Candidate chosen =
        Collections.max(
            found,
            Comparator.comparing((Candidate each) -> each.span.contains(time))
                .thenComparing(each -> each.span.last().time()));
    Span own = chosen.coverage.allPoints();
    List<Long> possible =
        timelines.stream()
            .filter(each ->
                each.equals(chosen.coverage)
                    || (time.equals(LATEST)
                        ? each.allPoints().overlaps(own)
                        : each.allPoints().contains(time)))
            .map(each -> each.timeline().id())
            .toList();
    if (possible.size() > 1) {
      throw new ArchiveException(
          "several clusters were archived to %s at that time; see 'quorate archive list', and choose one of %s with --timeline"
              .formatted(location, names(possible.stream())));
    }
    return chosen;
  }

  private static String requireName(String keyspace) throws ArchiveException {
    if (keyspace.equals(Span.ALL)) {
      throw new ArchiveException(
          "'*' is not a keyspace; 'quorate archive extract' without --keyspace takes all");
    }
    return keyspace;
  }

  /// @throws ArchiveException if no timeline has the keyspace
  public void require(String keyspace) throws IOException {
    var _ = candidates(keyspace);
  }

  private List<Candidate> candidates(String name) throws IOException {
    List<Candidate> all = new ArrayList<>();
    for (Coverage each : timelines) {
      each.spansOf(name).forEach(span -> all.add(new Candidate(each, span)));
    }
    if (all.isEmpty() && !name.equals(Span.ALL)) {
      throw new ArchiveException(
          "%s has no keyspace '%s'; 'quorate archive list' shows its keyspaces"
              .formatted(location, name));
    }
    return all;
  }

  private ArchiveException outside(String wanted, Instant time, List<Candidate> all) {
    NavigableSet<Instant> ends = new TreeSet<>();
    all.forEach(each -> ends.addAll(List.of(each.span.first().time(), each.span.last().time())));
    return new ArchiveException(
        ends.isEmpty()
            ? "%s has no %s".formatted(location, wanted)
            : "%s has no %s for %s; %s"
                .formatted(location, wanted, time, nearest("point", ends, time)));
  }

  private static <T> String nearest(String noun, NavigableSet<T> all, T wanted) {
    T before = all.lower(wanted);
    T after = all.higher(wanted);
    if (before == null || after == null) {
      return "the %s %s is %s"
          .formatted(before == null ? "first" : "last", noun, before == null ? after : before);
    }
    return "that is in a gap, between the %ss %s and %s".formatted(noun, before, after);
  }
}
