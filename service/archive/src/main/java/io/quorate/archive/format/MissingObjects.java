package io.quorate.archive.format;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// What a point needs, and the listings of its store lack. Somebody else may delete objects, such
/// as a lifecycle rule of the bucket.
///
/// @param keyspaces those whose base is missing or cut short, or that lack a point of their chain
/// @param lacksBlock whether leases, settings or spans are missing
public record MissingObjects(List<Entry> keyspaces, boolean lacksBlock) {
  public static final MissingObjects NONE = new MissingObjects(List.of(), false);

  /// So many points may have been stored since.
  private static final int LATER_POINTS = 16;

  /// Lists the points only as far back as this one refers.
  public static MissingObjects of(Timeline timeline, Point point) throws IOException {
    List<Long> blocks =
        Stream.concat(
                Stream.of(point.settings(), point.endedSpans()),
                point.entries().stream()
                    .filter(entry -> entry.isIn(point.number()))
                    .map(entry -> entry.leases().block()))
            .filter(block -> !block.isNone())
            .map(Extent::point)
            .toList();
    long lowest =
        Stream.concat(
                blocks.stream(),
                point.entries().stream()
                    .flatMap(entry -> entry.chain().stream())
                    .filter(chain -> chain.neededLinks() > 0)
                    .map(Chain::firstPoint))
            .reduce(point.number(), Math::min);
    NavigableMap<Long, Long> recent =
        timeline.listPoints(
            Math.clamp(point.number() - lowest + LATER_POINTS, 1, Integer.MAX_VALUE));
    Set<Long> points =
        (recent.floorKey(lowest) != null ? recent : timeline.listPoints(Integer.MAX_VALUE))
            .keySet();
    Map<Base.Name, Long> bases = timeline.listBases();
    boolean lacksPoint = !LongStream.rangeClosed(lowest, point.number()).allMatch(points::contains);
    List<Entry> broken = new ArrayList<>();
    for (Entry entry : point.entries()) {
      Base base = entry.base().orElse(null);
      if (base != null
          && (bases.getOrDefault(base.name(), -1L) != base.length()
              || (lacksPoint
                  && !entry
                      .chain()
                      .orElseThrow()
                      .keptPoints(point.oldest())
                      .allMatch(points::contains)))) {
        broken.add(entry);
      }
    }
    return new MissingObjects(broken, !points.containsAll(blocks));
  }

  public boolean isEmpty() {
    return equals(NONE);
  }
}
