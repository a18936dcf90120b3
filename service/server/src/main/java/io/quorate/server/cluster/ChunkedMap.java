package io.quorate.server.cluster;

import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// An immutable sorted map whose versions share most of their memory. The entries are in chunks,
/// and a change copies one chunk and the list of chunks. So [#changesSince] and [#summary] look
/// only at the entries of changed chunks. Thread-safe.
public final class ChunkedMap<K, V> extends AbstractMap<K, V> {
  static final int CHUNK_SIZE_MAX = 128;

  /// An entry that was added, replaced or removed.
  public record Change<K, V>(K key, @Nullable V before, @Nullable V after) {}

  /// A value that is computed from all entries. Chunks keep their part for each instance, so an
  /// instance should be a constant.
  public static final class Summary<K, V, S> {
    private final Function<List<Entry<K, V>>, S> ofEntries;
    private final BinaryOperator<S> join;

    /// @param join gives the value of two adjacent runs of entries
    public Summary(Function<List<Entry<K, V>>, S> ofEntries, BinaryOperator<S> join) {
      this.ofEntries = ofEntries;
      this.join = join;
    }

    /// Whether any value meets a condition.
    public static <K, V> Summary<K, V, Boolean> any(Predicate<V> condition) {
      return new Summary<>(
          entries -> entries.stream().map(Entry::getValue).anyMatch(condition), Boolean::logicalOr);
    }
  }

  /// Never empty.
  private static final class Chunk<K, V> {
    final List<Entry<K, V>> entries;
    final Map<Summary<K, V, ?>, Object> summaries = new ConcurrentHashMap<>(2);

    Chunk(List<Entry<K, V>> entries) {
      this.entries = List.copyOf(entries);
    }

    @SuppressWarnings("unchecked") // each value comes from its key
    <S> S summary(Summary<K, V, S> summary) {
      return (S) summaries.computeIfAbsent(summary, _ -> summary.ofEntries.apply(entries));
    }
  }

  private final Comparator<? super K> order;
  private final List<Chunk<K, V>> chunks;

  /// The number of entries before each chunk, and then that of all.
  private final int[] starts;

  private final List<V> valueList = listOf(Entry::getValue);

  private ChunkedMap(Comparator<? super K> order, List<Chunk<K, V>> chunks) {
    this.order = order;
    this.chunks = chunks;
    this.starts = new int[chunks.size() + 1];
    for (int i = 0; i < chunks.size(); i++) {
      starts[i + 1] = starts[i] + chunks.get(i).entries.size();
    }
  }

  public static <K extends Comparable<K>, V> ChunkedMap<K, V> empty() {
    return new ChunkedMap<K, V>(Comparator.naturalOrder(), List.of());
  }

  public static <K extends Comparable<K>, V> ChunkedMap<K, V> from(Map<K, V> entries) {
    return from(entries, Comparator.naturalOrder());
  }

  public static <K, V> ChunkedMap<K, V> from(Map<K, V> entries, Comparator<? super K> order) {
    List<Entry<K, V>> sorted = new ArrayList<>();
    entries.forEach((key, value) -> sorted.add(Map.entry(key, value)));
    sorted.sort(Entry.comparingByKey(order));
    return new ChunkedMap<>(order, divide(sorted));
  }

  private static <K, V> List<Chunk<K, V>> divide(List<Entry<K, V>> entries) {
    List<Chunk<K, V>> parts = new ArrayList<>();
    int from = 0;
    for (int left = Math.ceilDiv(entries.size(), CHUNK_SIZE_MAX); left > 0; left--) {
      int to = from + (entries.size() - from) / left;
      parts.add(new Chunk<>(entries.subList(from, to)));
      from = to;
    }
    return parts;
  }

  /// Adds or replaces an entry. Returns this instance if it has the entry.
  public ChunkedMap<K, V> with(K key, V value) {
    if (chunks.isEmpty()) {
      return from(Map.of(key, value), order);
    }
    int chunk = chunkOf(key);
    List<Entry<K, V>> entries = new ArrayList<>(chunks.get(chunk).entries);
    int index = search(entries, key);
    if (index < 0) {
      entries.add(-index - 1, Map.entry(key, value));
    } else if (entries.set(index, Map.entry(key, value)).getValue().equals(value)) {
      return this;
    }
    return replacing(chunk, chunk + 1, entries);
  }

  /// Adds or replaces entries.
  public ChunkedMap<K, V> withAll(Map<K, V> entries) {
    if (entries.size() > size() / 8) { // cheaper than a copy of a chunk for each
      Map<K, V> all = new LinkedHashMap<>(this);
      all.putAll(entries);
      return from(all, order);
    }
    ChunkedMap<K, V> next = this;
    for (Entry<K, V> each : entries.entrySet()) {
      next = next.with(each.getKey(), each.getValue());
    }
    return next;
  }

  /// Returns this instance if it lacks the key.
  public ChunkedMap<K, V> without(K key) {
    if (!containsKey(key)) {
      return this;
    }
    int chunk = chunkOf(key);
    int end = chunk + 1;
    List<Entry<K, V>> entries = new ArrayList<>(chunks.get(chunk).entries);
    entries.remove(search(entries, key));
    if (entries.size() < CHUNK_SIZE_MAX / 4 && end < chunks.size()) {
      entries.addAll(chunks.get(end++).entries);
    }
    return replacing(chunk, end, entries);
  }

  private ChunkedMap<K, V> replacing(int from, int to, List<Entry<K, V>> entries) {
    List<Chunk<K, V>> next = new ArrayList<>(chunks);
    next.subList(from, to).clear();
    next.addAll(from, divide(entries));
    return new ChunkedMap<>(order, next);
  }

  /// The differences from another map with the same order, in that order.
  public List<Change<K, V>> changesSince(ChunkedMap<K, V> earlier) {
    if (chunks.equals(earlier.chunks)) {
      return List.of();
    }
    Queue<Entry<K, V>> before = earlier.entriesNotSharedWith(this);
    List<Change<K, V>> changes = new ArrayList<>();
    for (Entry<K, V> entry : entriesNotSharedWith(earlier)) {
      K key = entry.getKey();
      while (!before.isEmpty() && order.compare(before.element().getKey(), key) < 0) {
        changes.add(removal(before.remove()));
      }
      boolean isNew = before.isEmpty() || order.compare(before.element().getKey(), key) > 0;
      V former = isNew ? null : before.remove().getValue();
      if (!Objects.equals(former, entry.getValue())) {
        changes.add(new Change<>(key, former, entry.getValue()));
      }
    }
    before.forEach(entry -> changes.add(removal(entry)));
    return Collections.unmodifiableList(changes);
  }

  private Change<K, V> removal(Entry<K, V> entry) {
    return new Change<>(entry.getKey(), entry.getValue(), null);
  }

  private Queue<Entry<K, V>> entriesNotSharedWith(ChunkedMap<K, V> other) {
    Set<Chunk<K, V>> shared = new HashSet<>(other.chunks);
    Queue<Entry<K, V>> entries = new ArrayDeque<>();
    for (Chunk<K, V> chunk : chunks) {
      if (!shared.contains(chunk)) {
        entries.addAll(chunk.entries);
      }
    }
    return entries;
  }

  public <S> S summary(Summary<K, V, S> summary) {
    S result = summary.ofEntries.apply(List.of());
    for (Chunk<K, V> chunk : chunks) {
      result = summary.join.apply(result, chunk.summary(summary));
    }
    return result;
  }

  @Override
  @SuppressWarnings("unchecked") // as in any sorted map, a key of another type fails
  public @Nullable V get(Object key) {
    if (chunks.isEmpty()) {
      return null;
    }
    List<Entry<K, V>> entries = chunks.get(chunkOf((K) key)).entries;
    int index = search(entries, (K) key);
    return index < 0 ? null : entries.get(index).getValue();
  }

  /// The last chunk that does not begin after the key, or else the first one.
  private int chunkOf(K key) {
    int low = 0;
    int high = chunks.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (order.compare(chunks.get(middle).entries.getFirst().getKey(), key) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /// With the result of a binary search in the JDK.
  private int search(List<Entry<K, V>> entries, K key) {
    int low = 0;
    int high = entries.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int side = order.compare(entries.get(middle).getKey(), key);
      if (side == 0) {
        return middle;
      } else if (side < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -low - 1;
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public int size() {
    return starts[chunks.size()];
  }

  /// Always the same instance.
  @Override
  public List<V> values() {
    return valueList;
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Entry<K, V>> iterator() {
        return listOf(entry -> entry).iterator();
      }

      @Override
      public int size() {
        return ChunkedMap.this.size();
      }
    };
  }

  private <T> List<T> listOf(Function<Entry<K, V>, T> part) {
    return new AbstractList<>() {
      @Override
      public T get(int index) {
        int found = Arrays.binarySearch(starts, index);
        int chunk = found >= 0 ? found : -found - 2;
        return part.apply(chunks.get(chunk).entries.get(index - starts[chunk]));
      }

      @Override
      public int size() {
        return ChunkedMap.this.size();
      }
    };
  }
}
