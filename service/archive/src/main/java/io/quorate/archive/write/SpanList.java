package io.quorate.archive.write;

import io.quorate.archive.format.EndedSpan;
import io.quorate.archive.format.Span;
import io.quorate.archive.format.Stamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The ended spans of a timeline, while a point is being made.
final class SpanList {
  private final List<EndedSpan> ended;
  private final Stamp now;
  private final Duration ageMax;

  SpanList(List<EndedSpan> ended, Stamp now, Duration ageMax) {
    this.ended = new ArrayList<>(ended);
    this.now = now;
    this.ageMax = ageMax;
  }

  /// The latest span of a keyspace that the new point has.
  Span extend(Optional<Span> latest, String keyspace, long group, long revision) {
    Optional<Span> continued =
        latest.filter(span -> !now.time().isAfter(span.last().time().plus(ageMax)));
    if (continued.isEmpty()) {
      latest.ifPresent(this::end);
    }
    return new Span(keyspace, group, continued.map(Span::first).orElse(now), now, revision);
  }

  void end(Span span) {
    ended.add(new EndedSpan(span, now.point()));
  }

  /// Those that the retention keeps.
  List<EndedSpan> endedSince(Stamp oldest) {
    return ended.stream().filter(each -> each.end() > oldest.point()).toList();
  }
}
