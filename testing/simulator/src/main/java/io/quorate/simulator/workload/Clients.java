package io.quorate.simulator.workload;

import io.quorate.checker.HistoryRecorder;
import io.quorate.kv.Command;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// All clients of a group.
public final class Clients {
  private final ReplicatedGroup group;
  private final List<Client> clients = new ArrayList<>();
  private final RealTimeOrder realTimeOrder;
  private final HistoryRecorder history;
  private final AppliedWrites writes;
  private final Map<String, Long> outcomes = new HashMap<>();
  private long requests;
  private long compacted;
  private Optional<SharedSession> session = Optional.empty();

  /// @param perSecond requests of all clients together, as long as answers arrive fast enough
  public Clients(
      World world,
      ReplicatedGroup group,
      Workload workload,
      HistoryRecorder history,
      AppliedWrites writes,
      int count,
      int perSecond) {
    this.group = group;
    this.compacted = group.firstRevision() == 1 ? 0 : group.firstRevision();
    this.realTimeOrder = new RealTimeOrder(() -> world.time().toNanos());
    this.history = history;
    this.writes = writes;
    long pauseNanosMax = 2_000_000_000L * count / perSecond;
    for (int number = 1; number <= count; number++) {
      clients.add(new Client(number, world, workload.client(), pauseNanosMax, this));
    }
  }

  public void begin() {
    clients.forEach(Client::scheduleNext);
  }

  /// Sends no further requests.
  public void stop() {
    clients.forEach(Client::stop);
  }

  /// Whether no request is open.
  public boolean isIdle() {
    return clients.stream().noneMatch(Client::waiting);
  }

  /// The number of requests that have ended.
  public long requests() {
    return requests;
  }

  /// How often requests ended with each outcome.
  public Map<String, Long> outcomes() {
    return new TreeMap<>(outcomes);
  }

  /// A compaction of half of the known revisions, so that the store keeps old versions. Each has a
  /// higher revision than the one before, because commands must be unique; empty if there is no
  /// higher one.
  Optional<Command.Compact> compaction() {
    long revision = (compacted + realTimeOrder.begin() + 1) / 2;
    if (revision <= compacted) {
      return Optional.empty();
    }
    compacted = revision;
    return Optional.of(new Command.Compact(revision, false));
  }

  /// A revision that is visible and was not compacted, as far as clients know; 0 if there is none.
  long readableRevision(RandomGenerator random) {
    long last = realTimeOrder.begin();
    return last == 0 ? 0 : random.nextLong(Math.max(1, compacted), last + 1);
  }

  /// Whether a compaction that a client has sent may have removed a revision.
  boolean isCompacted(long revision) {
    return revision < compacted;
  }

  /// The session for a new client.
  ///
  /// @param shared whether to share the session of the previous client, if there is one
  SharedSession session(boolean shared) {
    session = session.filter(_ -> shared).or(() -> Optional.of(new SharedSession()));
    return session.get();
  }

  ReplicatedGroup group() {
    return group;
  }

  RealTimeOrder realTimeOrder() {
    return realTimeOrder;
  }

  AppliedWrites writes() {
    return writes;
  }

  HistoryRecorder history() {
    return history;
  }

  void requestEnded(String how) {
    requests++;
    outcomes.merge(how, 1L, Long::sum);
  }
}
