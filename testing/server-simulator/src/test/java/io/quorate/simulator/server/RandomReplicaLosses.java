package io.quorate.simulator.server;

import com.google.protobuf.ByteString;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.CampaignResponse;
import io.quorate.api.election.ElectionGrpc;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.election.LeaderResponse;
import io.quorate.api.election.ResignRequest;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseKeepAliveRequest;
import io.quorate.api.etcd.LeaseKeepAliveResponse;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.mvcc.Event;
import io.quorate.protocol.EngineName;
import io.quorate.simulator.fault.GrayFault;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/// Clients that never retry watch, renew, observe and wait at members 1 and 2. Meanwhile their
/// keyspace moves, and its replicas crash, stall or are cut off, one at a time.
final class RandomReplicaLosses {
  private static final Rule OPEN = new Rule("StreamsOutlastReplicas");
  private static final Rule RENEWALS = new Rule("ResumedRenewalsAreAnswered");
  private static final Rule LEADERS = new Rule("ObserversSeeLeadersOnce");
  private static final Rule QUEUE = new Rule("WaitersKeepTheirPlaces");
  private static final int ROUNDS = 5;
  private static final int STEPS = 40;
  private static final long RENEWED_LEASE = 1;
  private static final ByteString ELECTION = ByteString.copyFromUtf8("boss");

  private final PlacedKeyspace keyspace;
  private final World world;
  private final RandomGenerator random;
  private final List<CheckedWatchStream> watches = new ArrayList<>();
  private final List<SingleCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse>> renewers =
      new ArrayList<>();
  private final List<SingleCall<LeaderRequest, LeaderResponse>> observers = new ArrayList<>();
  private final List<SingleCall<CampaignRequest, CampaignResponse>> candidates = new ArrayList<>();
  private final List<Event> history = new ArrayList<>();
  private long historyEnd;
  private int renewals;

  private RandomReplicaLosses(PlacedKeyspace keyspace) {
    this.keyspace = keyspace;
    this.world = keyspace.world;
    this.random = world.newRandom("streams");
  }

  /// Throws if the simulation of a seed breaks a rule.
  static void simulate(long seed, EngineName engine) {
    try (PlacedKeyspace keyspace = new PlacedKeyspace(seed, engine)) {
      new RandomReplicaLosses(keyspace).run();
    }
  }

  private void run() {
    openCalls();
    long queuedAt = put("k", 1);
    crashBetweenFragments();
    for (int round = 0; round < ROUNDS; round++) {
      compact();
      Runnable repair = disturb();
      for (int step = 0; step < STEPS; step++) {
        sendRequests();
        world.advance(Duration.ofMillis(random.nextInt(300)));
      }
      repair.run();
      world.advance(Duration.ofSeconds(10));
      requireOpen();
    }
    var _ = put("k-quiet", 1);
    compact();
    watches.forEach(watch -> watch.check(history));
    renewers.forEach(each ->
        RENEWALS.require(
            each.responses.size() == renewals,
            "%d renewals have %d responses",
            renewals,
            each.responses.size()));
    checkElection(queuedAt);
  }

  private void openCalls() {
    historyEnd = put("k", 1);
    for (int lease = 1; lease <= 4; lease++) {
      keyspace.grant(lease, 3600);
      candidates.add(
          SingleCall.of(
              keyspace,
              1 + lease % 2,
              ElectionGrpc.getCampaignMethod(),
              CampaignRequest.newBuilder().setName(ELECTION).setLease(lease).build()));
      world.advance(Duration.ofSeconds(1));
    }
    for (int member = 1; member <= 2; member++) {
      CheckedWatchStream watch = new CheckedWatchStream(keyspace, member, member == 2);
      watch.watch("k", true);
      watch.watch("k-quiet", false);
      watch.watch("k", false);
      watches.add(watch);
      renewers.add(new SingleCall<>(keyspace, member, LeaseGrpc.getLeaseKeepAliveMethod(), false));
      observers.add(
          SingleCall.of(
              keyspace,
              member,
              ElectionGrpc.getObserveMethod(),
              LeaderRequest.newBuilder().setName(ELECTION).build()));
    }
    sendRequests();
    world.advance(Duration.ofSeconds(1));
  }

  private static PutRequest putOf(String key, int valueBytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[valueBytes]))
        .build();
  }

  private long put(String key, int valueBytes) {
    return keyspace.call(KVGrpc.getPutMethod(), putOf(key, valueBytes)).getHeader().getRevision();
  }

  private void sendRequests() {
    var _ =
        SingleCall.of(
            keyspace,
            1 + random.nextInt(PlacedKeyspace.MEMBERS),
            KVGrpc.getPutMethod(),
            putOf("k" + random.nextInt(5), random.nextInt(9)));
    renewals++;
    renewers.forEach(
        each -> each.send(LeaseKeepAliveRequest.newBuilder().setID(RENEWED_LEASE).build()));
    CheckedWatchStream watch = watches.get(random.nextInt(watches.size()));
    switch (random.nextInt(6)) {
      case 0 -> watch.watch("k" + random.nextInt(5), random.nextBoolean());
      case 1 -> watch.cancelLast();
      case 2 -> watch.requestProgress();
      default -> {}
    }
  }

  private void crashBetweenFragments() {
    for (int key = 0; key < 500; key++) {
      var _ = put("k-long" + key, 3500);
    }
    var call = watches.getFirst().call;
    call.onResponse =
        response -> {
          if (response.getFragment()) {
            call.onResponse = _ -> {};
            Machine replica = world.machine((int) response.getHeader().getMemberId());
            replica.kill();
            world.after(Duration.ofSeconds(3).toNanos(), replica::start);
          }
        };
    var _ =
        SingleCall.of(
            keyspace,
            2,
            KVGrpc.getDeleteRangeMethod(),
            DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k-long"))
                .setRangeEnd(ByteString.copyFromUtf8("k-long~"))
                .build());
    world.advance(Duration.ofSeconds(10));
  }

  /// A new watcher first reads the history, while no fault is under way.
  private void compact() {
    long revision = put("k", 1);
    var reader =
        SingleCall.of(
            keyspace,
            1,
            WatchGrpc.getWatchMethod(),
            WatchRequest.newBuilder()
                .setCreateRequest(
                    WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setRangeEnd(ByteString.copyFromUtf8("l"))
                        .setStartRevision(historyEnd + 1)
                        .setPrevKv(true)
                        .setFragment(true))
                .build());
    world.advance(Duration.ofSeconds(2));
    reader.cancel();
    reader.responses.forEach(response -> history.addAll(response.getEventsList()));
    historyEnd = revision;
    var _ =
        keyspace.call(
            KVGrpc.getCompactMethod(),
            CompactionRequest.newBuilder().setRevision(revision).build());
    world.advance(Duration.ofSeconds(1));
  }

  /// Takes the replica away from one of the watch streams, and returns the repair.
  private Runnable disturb() {
    int client = 1 + random.nextInt(2);
    int replica = (int) watches.get(client - 1).call.responses.getLast().getHeader().getMemberId();
    int kind = random.nextInt(replica > 2 ? 5 : 3);
    world.announce("disturbance " + kind + " of the replica on member " + replica);
    return switch (kind) {
      case 0, 1 -> moveAwayFrom(replica);
      case 2 -> begin(new GrayFault(GrayFault.Kind.HUNG_DISK, replica, replica % 2 + 1, 0));
      case 3 -> begin(new GrayFault(GrayFault.Kind.CUT_LINK, replica, client, 0));
      default -> {
        world.machine(replica).kill();
        yield world.machine(replica)::start;
      }
    };
  }

  private Runnable begin(GrayFault fault) {
    fault.begin(world);
    return () -> fault.end(world);
  }

  private Runnable moveAwayFrom(int replica) {
    int spared =
        1 + (replica + random.nextInt(PlacedKeyspace.MEMBERS - 1)) % PlacedKeyspace.MEMBERS;
    keyspace.beginMove(
        LongStream.rangeClosed(1, PlacedKeyspace.MEMBERS)
            .filter(member -> member != replica && member != spared)
            .toArray());
    return keyspace::awaitMove;
  }

  private void requireOpen() {
    watches.forEach(each -> requireOpen("a watch", each.call));
    renewers.forEach(each -> requireOpen("a keep-alive", each));
    observers.forEach(each -> requireOpen("an observer", each));
    candidates.stream().skip(1).forEach(each -> requireOpen("a campaign", each));
  }

  private static void requireOpen(String name, SingleCall<?, ?> call) {
    OPEN.require(call.end.isEmpty(), "%s has ended with %s", name, call.end);
  }

  /// The second candidate gives up, and the others lead in turn.
  private void checkElection(long queuedAt) {
    candidates.remove(1).cancel();
    for (var candidate : candidates) {
      world.advance(Duration.ofSeconds(1));
      QUEUE.require(
          !candidate.responses.isEmpty()
              && candidate.responses.getFirst().getLeader().getRev() < queuedAt,
          "the next candidate from before revision %d has the responses %s",
          queuedAt,
          candidate.responses);
      var _ =
          keyspace.call(
              ElectionGrpc.getResignMethod(),
              ResignRequest.newBuilder()
                  .setLeader(candidate.responses.getFirst().getLeader())
                  .build());
    }
    for (var observer : observers) {
      List<Long> leaders =
          observer.responses.stream().map(each -> each.getKv().getLease()).toList();
      LEADERS.require(leaders.equals(List.of(1L, 3L, 4L)), "an observer has seen %s", leaders);
    }
  }
}
