package io.quorate.archive.read;

import io.quorate.archive.format.Base;
import io.quorate.archive.format.Chain;
import io.quorate.archive.format.Extent;
import io.quorate.archive.format.Link;
import io.quorate.archive.format.Timeline;
import io.quorate.archive.format.Versions;
import io.quorate.archive.store.ArchiveException;
import io.quorate.archive.store.ScratchFile;
import io.quorate.backup.KeyCount;
import io.quorate.kv.KeyDigest;
import io.quorate.kv.RangeSize;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Gatherers;

/// Reads the versions of a keyspace in their order: those of its base, then its changes.
///
/// Links are found from the newest to the oldest, so they wait in a temporary file. Memory holds
/// one link for each thread, and the place of each link.
final class Replay {
  private static final int THREADS = 16;

  /// The links from `newest` down to number `lowest`.
  private record Run(Extent newest, long number, long lowest) {}

  private record Spooled(long offset, int length) {}

  private final Timeline timeline;
  private final Path scratch;
  private final LongConsumer progress;

  /// @param progress gets the number of bytes of each block that was read, from any thread
  Replay(Timeline timeline, Path scratch, LongConsumer progress) {
    this.timeline = timeline;
    this.scratch = scratch;
    this.progress = progress;
  }

  /// @throws ArchiveException also if the result has another number of keys than the cluster had
  void read(Selection.State state, Versions.Visitor visitor) throws IOException {
    long after = state.base().revision();
    KeyCount count = new KeyCount(after);
    Versions.Visitor counting =
        version -> {
          count.add(version);
          visitor.visit(version);
        };
    try (ScratchFile spool = new ScratchFile(scratch)) {
      List<Spooled> links = fetch(state.chain(), spool);
      readBase(state.base(), counting);
      for (Spooled link : links) {
        Versions.read(
            spool.read(link.offset, link.length),
            change -> {
              if (change.modRevision() > after && change.modRevision() <= state.revision()) {
                counting.visit(change);
              }
            });
      }
    }
    long expected = state.size().map(RangeSize::keys).orElse(count.keys());
    if (count.keys() != expected) {
      throw mismatch(
          state, "the %d keys that the cluster had, but to %d".formatted(expected, count.keys()));
    }
  }

  /// @throws ArchiveException also if it differs from its digest
  void readBase(Base base, Versions.Visitor visitor) throws IOException {
    KeyDigest.Builder found = new KeyDigest.Builder();
    timeline.readBase(
        base,
        block -> {
          progress.accept(block.length());
          Versions.read(
              block,
              version -> {
                found.add(version);
                visitor.visit(version);
              });
        });
    if (base.digest().isPresent() && !base.digest().get().equals(found.build())) {
      throw timeline
          .archive()
          .failure(
              timeline.nameOf(base.name()),
              "has %s, but the cluster had %s".formatted(found.build(), base.digest().get()));
    }
  }

  ArchiveException mismatch(Selection.State state, String expected) {
    return timeline
        .archive()
        .failure(
            timeline.nameOf(state.base().name()),
            "and the changes after it do not lead to " + expected);
  }

  /// The oldest first.
  private List<Spooled> fetch(Chain chain, ScratchFile spool) throws IOException {
    try {
      return runs(chain).stream()
          .gather(Gatherers.mapConcurrent(THREADS, run -> fetch(run, spool)))
          .flatMap(List::stream)
          .toList()
          .reversed();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /// The newest first.
  private List<Run> runs(Chain chain) throws IOException {
    List<Run> runs = new ArrayList<>();
    long obsolete = chain.obsolete().links();
    Extent end = chain.last();
    for (long number = chain.size().links(); number > obsolete; ) {
      long anchor = (number - 1) / Link.RUN * Link.RUN;
      runs.add(new Run(end, number, Math.max(anchor, obsolete) + 1));
      if (anchor > obsolete) {
        end = link(end, number).anchor();
      }
      number = anchor;
    }
    return runs;
  }

  private List<Spooled> fetch(Run run, ScratchFile spool) {
    List<Spooled> links = new ArrayList<>();
    Extent next = run.newest;
    try {
      for (long number = run.number; number >= run.lowest; number--) {
        Link link = link(next, number);
        links.add(new Spooled(spool.append(link.versions()), link.versions().length()));
        progress.accept(link.versions().length());
        next = link.previous();
      }
      return links;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Link link(Extent place, long number) throws IOException {
    Link link = Link.decode(timeline.read(place));
    if (link.number() != number) {
      throw timeline.archive().failure(timeline.nameOf(place.point()), "has a link out of order");
    }
    return link;
  }
}
