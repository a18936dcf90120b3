package io.quorate.archive.write;

import io.quorate.api.archive.ArchivePage;
import io.quorate.api.archive.ArchivesGrpc;
import io.quorate.api.archive.ReadBaseRequest;
import io.quorate.archive.format.Base;
import io.quorate.archive.format.Chain;
import io.quorate.archive.format.Entry;
import io.quorate.archive.format.NewObject;
import io.quorate.archive.format.Point;
import io.quorate.archive.format.Span;
import io.quorate.archive.format.Timeline;
import io.quorate.archive.format.Versions;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.kv.KeyDigest;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/// Stores bases in the background, so that a large keyspace delays no point. The chain of a
/// keyspace goes on meanwhile, and takes the base when it has reached its revision.
final class Bases {
  private static final int THREADS = 4;

  /// So many keyspaces at a time get a base in place of an older one. The other threads are left to
  /// keyspaces that have none, or none that can be trusted.
  private static final int RENEWAL_THREADS = 2;

  /// Spreads the renewals of keyspaces that are alike over several points.
  private static final int RENEWALS_PER_POINT = 16;

  /// A chain may always grow to this cost. A link costs a request, besides its bytes.
  private static final long CHAIN_COST_MIN = 1 << 20;

  private static final long LINK_COST = 1 << 10;

  /// @param chain that of the keyspace before the base is read
  private record Task(
      Entry keyspace, Chain chain, Base.Name name, Timeline timeline, boolean isRenewal) {}

  private record Stored(Chain begunAt, Base base) {}

  /// Tasks with their threads.
  private final class Pool {
    private final int threadsMax;
    private final Queue<Task> waiting = new ArrayDeque<>();
    private int threads;
    private CompletableFuture<Void> idle = CompletableFuture.completedFuture(null);

    Pool(int threadsMax) {
      this.threadsMax = threadsMax;
    }

    synchronized CompletableFuture<Void> add(List<Task> tasks) {
      tasks.forEach(task -> underWay.add(task.keyspace.group()));
      waiting.addAll(tasks);
      if (threads == 0 && !waiting.isEmpty()) {
        idle = new CompletableFuture<>();
      }
      for (int i = 0; i < tasks.size() && threads < threadsMax; i++) {
        threads++;
        host.threads().execute(this::work);
      }
      return idle;
    }

    synchronized int waitingCount() {
      return waiting.size();
    }

    private synchronized Optional<Task> next() {
      Optional<Task> task = Optional.ofNullable(waiting.poll());
      if (task.isEmpty() && --threads == 0) {
        idle.complete(null);
      }
      return task;
    }

    private void work() {
      for (Optional<Task> task = next(); task.isPresent(); task = next()) {
        store(task.get());
      }
    }
  }

  private final Host host;
  private final Members members;
  private final Problems problems;
  private final Pool first = new Pool(THREADS);
  private final Pool renewals = new Pool(RENEWAL_THREADS);

  /// The groups whose base is waiting, being written or [#stored].
  private final Set<Long> underWay = ConcurrentHashMap.newKeySet();

  private final Map<Long, Stored> stored = new ConcurrentHashMap<>();

  /// By group: the bases that were read, and then not stored.
  private final Map<Long, Failures> failures = new ConcurrentHashMap<>();

  private volatile boolean isClosed;

  Bases(Host host, Members members, Problems problems) {
    this.host = host;
    this.members = members;
    this.problems = problems;
  }

  /// Whether a restore would be faster with a new base. A server scans its whole history for a
  /// base, so that size counts, too.
  static boolean isOutgrown(Chain chain, Base base) {
    return chain.neededBytes() + chain.neededLinks() * LINK_COST
        > Math.max(CHAIN_COST_MIN, base.scannedBytes());
  }

  /// Begins the bases that are missing or due.
  ///
  /// @param keyspaces their chains are stored, or have no links
  /// @param isUrgent whether the base of a keyspace is replaced without waiting for its turn
  /// @return is complete when the first bases that this call has begun are stored or have failed
  CompletableFuture<Void> begin(
      Timeline timeline,
      long point,
      List<Entry> keyspaces,
      Predicate<Entry> isUrgent,
      BiPredicate<Chain, Base> isDue) {
    List<Task> missing = new ArrayList<>();
    List<Task> due = new ArrayList<>();
    for (Entry keyspace : keyspaces) {
      Chain chain = keyspace.chain().orElse(null);
      if (chain == null
          || underWay.contains(keyspace.group())
          || !failuresOf(keyspace.group()).allowAttemptAt(point)) {
        continue;
      }
      if (chain.base().isEmpty() || isUrgent.test(keyspace)) {
        missing.add(task(timeline, point, keyspace, chain, false));
      } else if (isDue.test(chain, chain.base().get())) {
        due.add(task(timeline, point, keyspace, chain, true));
      }
    }
    due.sort(Comparator.comparingLong(task -> task.chain.base().orElseThrow().name().point()));
    var _ = renewals.add(due.stream().limit(RENEWALS_PER_POINT - renewals.waitingCount()).toList());
    return missing.isEmpty() ? CompletableFuture.completedFuture(null) : first.add(missing);
  }

  private Task task(Timeline timeline, long point, Entry keyspace, Chain chain, boolean isRenewal) {
    long nonce = host.environment().random().nextLong();
    return new Task(
        keyspace, chain, new Base.Name(keyspace.group(), point, nonce), timeline, isRenewal);
  }

  private void store(Task task) {
    long group = task.keyspace.group();
    try {
      if (!isClosed) {
        stored.put(group, new Stored(task.chain, write(task)));
        failures.remove(group);
      }
    } catch (IOException | RuntimeException e) {
      problems.note(task.keyspace, "its base has failed: " + e.getMessage());
      if (e instanceof IOException) {
        failures.put(
            group,
            failuresOf(group)
                .next(
                    "keyspace %s gets no new base: %s"
                        .formatted(task.keyspace.name(), e.getMessage())));
      }
      underWay.remove(group);
    }
  }

  private Failures failuresOf(long group) {
    return failures.getOrDefault(group, Failures.NONE);
  }

  Optional<String> problem() {
    return failures.values().stream().flatMap(each -> each.problem().stream()).findFirst();
  }

  private Base write(Task task) throws IOException {
    ReadBaseRequest request =
        ReadBaseRequest.newBuilder()
            .setTimeline(task.timeline.id())
            .setGroup(task.keyspace.group())
            .build();
    try (NewObject object = task.timeline.newBase(task.name)) {
      KeyDigest.Builder written = new KeyDigest.Builder();
      ArchivePage last =
          members.stream(
              task.keyspace,
              ArchivesGrpc.getReadBaseMethod(),
              request,
              page -> {
                Encoder versions = new Encoder();
                page.getVersionsList().forEach(version -> Versions.write(version, versions));
                Bytes block = versions.toBytes();
                Versions.read(block, written::add);
                var _ = object.append(block);
              });
      Optional<KeyDigest> digest = confirm(written.build(), last);

      int keyId = task.timeline.archive().cipher().keyId();
      Base base =
          new Base(
              task.name,
              last.getRevision(),
              object.length(),
              last.getScannedBytes(),
              keyId,
              digest);
      if (task.isRenewal && base.isDoubtful() && !task.chain.base().orElseThrow().isDoubtful()) {
        throw new IOException(
            "a member before release 0.7 may leave out keys at this revision; upgrade all members");
      }
      object.store();
      return base;
    }
  }

  /// Compares a base with the tree of keys, unless it comes from a member before release 0.7.
  private static Optional<KeyDigest> confirm(KeyDigest written, ArchivePage last)
      throws IOException {
    if (!last.hasDigest()) {
      return Optional.empty();
    }
    KeyDigest source = new KeyDigest(last.getDigest().getVersions(), last.getDigest().getSum());
    if (!written.equals(source)) {
      throw new IOException(
          "it has %s, but the replica has %s; report this as a bug".formatted(written, source));
    }
    return Optional.of(source);
  }

  /// Gives a chain its new base, if it can use that. A base replaces another one only when an
  /// earlier point has its revision, so that each revision can be restored from the first point
  /// that has it.
  Entry offerTo(Entry keyspace) {
    Stored offer = stored.get(keyspace.group());
    Chain chain = keyspace.chain().orElse(null);
    if (offer == null || chain == null || offer.begunAt.start() != chain.start()) {
      return keyspace;
    }
    long reached =
        chain.base().isEmpty() ? chain.revision() : keyspace.span().map(Span::revision).orElse(0L);
    if (reached < offer.base.revision()) {
      return keyspace;
    }
    return keyspace.withChain(chain.withBase(offer.base, offer.begunAt.size()));
  }

  /// Forgets the bases that a stored point has taken, or that it has made useless.
  void settle(Point point) {
    Map<Long, Chain> chains = new HashMap<>();
    point
        .entries()
        .forEach(each -> each.chain().ifPresent(chain -> chains.put(each.group(), chain)));
    failures.keySet().retainAll(chains.keySet());
    for (Map.Entry<Long, Stored> each : Map.copyOf(stored).entrySet()) {
      Chain chain = chains.get(each.getKey());
      if (chain == null
          || chain.start() != each.getValue().begunAt.start()
          || chain.base().equals(Optional.of(each.getValue().base))) {
        stored.remove(each.getKey());
        underWay.remove(each.getKey());
      }
    }
  }

  /// Begins no further base.
  void close() {
    isClosed = true;
  }
}
