package io.quorate.simulator.server;

import io.quorate.api.archive.ArchiveCoverage;
import io.quorate.api.archive.ArchivesGrpc;
import io.quorate.api.archive.ListArchivesRequest;
import io.quorate.api.finding.FindingsGrpc;
import io.quorate.api.finding.ListFindingsRequest;
import io.quorate.archive.format.Entry;
import io.quorate.archive.format.Point;
import io.quorate.archive.format.Span;
import io.quorate.archive.store.Cipher;
import io.quorate.archive.write.Archiver;
import io.quorate.archive.write.Host;
import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyspaceOptions;
import io.quorate.client.Transactions;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.simulator.event.Link;
import io.quorate.simulator.server.placement.Zones;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// Archivers copy four servers while members, links, archivers and the store fail, and keyspaces
/// are compacted, moved, dropped and created again. Random times and revisions are restored
/// meanwhile. The run outlasts the retention. The servers are in three zones, and clients log in.
final class RandomArchives {
  static final long LEASE_SECONDS = 20;

  /// Transactions give a key with this prefix the same value in two keyspaces.
  static final Bytes SHARED = Bytes.utf8("k-shared-");

  private static final Rule GAPLESS = new Rule("CompactionsMakeNoGap");
  private static final Rule ALONE = new Rule("OthersAreArchivedWithoutATenant");
  private static final Rule PRUNED = new Rule("OldPointsAreDeleted");
  private static final Rule ERASED = new Rule("DroppedDataAreErasedAsAnnounced");
  private static final Rule DATED = new Rule("WrongClocksDateNoPoint");
  private static final Rule RETAINED = new Rule("WrongClocksDeleteNothing");
  private static final Rule REPORTED = new Rule("AStoppedArchiveIsReported");

  private static final Rule STANDBY = new Rule("ASecondArchiverDeletesNothing");
  private static final Rule FAILURES = new Rule("AFailingArchiveIsReported");

  private static final Rule RESTING = new Rule("ArchiversWakeNoIdleKeyspace");
  private static final Rule NOTICED = new Rule("WritesAfterARestAreArchived");

  private static final int MEMBERS = 4;
  private static final Duration RETENTION = Duration.ofMinutes(1);
  private static final Duration LONG_RETENTION = Duration.ofDays(90);
  private static final Archiver.Options OPTIONS =
      new Archiver.Options(Duration.ofSeconds(1), Optional.of(RETENTION), List.of());
  private static final Duration CALM = Duration.ofSeconds(12);
  private static final Duration SOON = Duration.ofSeconds(40);
  private static final int FAULTS = 16;
  private static final List<String> STEADY = List.of("default", "placed", "moving");

  /// Ends an archiver whose process was killed.
  private static final class Killed extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final SimulatedCluster cluster;
  private final World world;
  private final RandomGenerator random;
  private final InstantSource clock;
  private final SimulatedStore store = new SimulatedStore();
  private final Map<Long, ArchivedTenant> tenantsByGroup = new TreeMap<>();
  private final Map<String, ArchivedTenant> tenants = new TreeMap<>();
  private final Queue<Runnable> killsOfArchivers = new ArrayDeque<>();
  private final Deque<String> log = new ArrayDeque<>();
  private List<EtcdClient> clientsOfArchiver = List.of();
  private Duration archiverClockAhead = Duration.ZERO;
  private boolean hasFaults;
  private boolean hasTransactions = true;
  private boolean isChangingKeyspace;

  private RandomArchives(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.random = world.newRandom("archives");
    long zero = world.machine(1).pace().wallClock() - world.time().toNanos();
    this.clock = () -> Instant.ofEpochMilli((zero + world.time().toNanos()) / 1_000_000);
  }

  /// Throws if the simulation of a seed breaks a rule.
  ///
  /// @return how many restored keyspaces were compared with the model
  static long simulate(long seed, EngineName engine) {
    return simulate(seed, engine, RandomArchives::run);
  }

  /// The same for a keyspace that is down until its last point has left the retention, and is then
  /// dropped.
  static long simulateAbsentTenant(long seed, EngineName engine) {
    return simulate(seed, engine, RandomArchives::outlastRetention);
  }

  /// The same for a keyspace that is idle for longer than a replica waits for an archiver.
  static long simulateIdleTenant(long seed, EngineName engine) {
    return simulate(
        seed, Settings.ORDINARY.withEngine(engine).withQuiescence(), RandomArchives::rest);
  }

  /// The same for keyspaces that are dropped, with the terms that the archiver has reported.
  static long simulateRemovedTenants(long seed, EngineName engine) {
    return simulate(
        seed,
        engine,
        (run, checks) -> {
          run.dropDuringPoints(checks);
          run.outlastTerms(checks);
        });
  }

  /// The same for an archiver whose clock jumps.
  static long simulateWrongClock(long seed, EngineName engine) {
    return simulate(seed, engine, RandomArchives::shiftClock);
  }

  /// The same for archivers with different retentions, and a store that fills up and loses its
  /// objects.
  static long simulateTroubledStore(long seed, EngineName engine) {
    return simulate(
        seed,
        engine,
        (run, checks) -> {
          run.competeForRetention(checks);
          run.fillStore(checks);
          run.loseObjects(checks);
        });
  }

  private static long simulate(
      long seed, EngineName engine, BiConsumer<RandomArchives, RestoreChecks> phases) {
    return simulate(seed, Settings.ORDINARY.withEngine(engine), phases);
  }

  private static long simulate(
      long seed, Settings settings, BiConsumer<RandomArchives, RestoreChecks> phases) {
    boolean reachesReplicas = seed % 2 != 0;
    try (SimulatedCluster cluster = newCluster(seed, settings, reachesReplicas)) {
      cluster.found();
      BoundTenants.enableLogins(cluster);
      RandomArchives run = new RandomArchives(cluster);
      try (RestoreChecks checks = new RestoreChecks(run.store, run.tenantsByGroup, run.random)) {
        run.createTenants();
        run.runCalmly(checks, reachesReplicas);
        phases.accept(run, checks);
        return checks.compared();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// @param reachesReplicas whether clients can use the addresses that the members advertise
  private static SimulatedCluster newCluster(
      long seed, Settings settings, boolean reachesReplicas) {
    return new SimulatedCluster(seed, MEMBERS, MEMBERS, settings, false) {
      @Override
      List<String> flags(NodeId server) {
        String zone = "--zone=" + Zones.of(server);
        return reachesReplicas
            ? List.of(
                zone, "--advertise-client-urls=http://" + SimulatedClientProcess.endpoint(server))
            : List.of(zone);
      }
    };
  }

  private void run(RestoreChecks checks) {
    loseTenant(checks).start();
    hasFaults = true;
    for (int fault = 0; fault < FAULTS; fault++) {
      injectFault();
      advance(Duration.ofMillis(random.nextInt(500, 7000)), checks);
      checks.restoreEachSpan();
    }
    recover(checks);
  }

  /// Transactions are in part only for milliseconds, so each new point is looked at.
  private void advance(Duration time, RestoreChecks checks) {
    for (long left = time.toMillis(); left > 0; left -= OPTIONS.interval().toMillis()) {
      world.advance(Duration.ofMillis(Math.min(left, OPTIONS.interval().toMillis())));
      checks.restoreNewest();
    }
  }

  // ---- clients

  private void createTenants() {
    add("default", SimulatedServer.DEFAULT_GROUP);
    Map<String, Integer> replicas =
        new TreeMap<>(Map.of("placed", 3, "moving", 2, "single", 1, "brief", 3));
    replicas.forEach((name, count) ->
        add(
            name,
            cluster.await(
                cluster.begin(cluster.server(1), client -> create(client, name, count)))));
    world.await(
        "ModelsBegin",
        SOON,
        () -> tenants.values().stream().allMatch(each -> each.seenRevision() > 0));
    for (int i = 0; i < STEADY.size(); i++) {
      List<String> pair = List.of(STEADY.get(i), STEADY.get((i + 1) % STEADY.size()));
      cluster.clientProcess().startThread(() -> transact(pair));
    }
  }

  private static long create(EtcdClient client, String name, int replicas) {
    return client
        .keyspaceAdmin()
        .create(name, KeyspaceOptions.NONE.withReplicas(replicas))
        .keyspace()
        .group();
  }

  private void add(String name, long group) {
    ArchivedTenant tenant = new ArchivedTenant(cluster, name, group, clock);
    tenants.put(name, tenant);
    tenantsByGroup.put(group, tenant);
  }

  /// Transactions come in bursts, so that cuts meet both idle and busy keyspaces.
  private void transact(List<String> pair) {
    SimulatedClientProcess process = cluster.clientProcess().via(ClientRoute.DIRECT);
    Bytes key = Bytes.utf8(SHARED.toUtf8() + pair.getFirst());
    try (Transactions transactions =
        process.transactions(cluster.endpoints(), Duration.ofSeconds(4))) {
      while (hasTransactions) {
        Bytes value = Bytes.utf8("t" + random.nextInt());
        var _ =
            transactions.run(attempt -> {
              pair.forEach(keyspace -> attempt.put(keyspace, key, value));
              return true;
            });
        process.pauseUpTo(random.nextInt(15) == 0 ? 4000 : 30);
      }
    }
  }

  private void startArchiver(ClientRoute route) {
    startArchiver(route, OPTIONS.retention());
  }

  private void startArchiver(ClientRoute route, Optional<Duration> retention) {
    SimulatedClientProcess process = cluster.clientProcess().via(route);
    SimulatedStore.Connection connection = store.new Connection(process, () -> hasFaults);
    List<Endpoint> endpoints = new ArrayList<>(cluster.endpoints());
    Collections.shuffle(endpoints, random);
    List<EtcdClient> members =
        endpoints.stream()
            .map(each -> process.client(List.of(each), Duration.ofSeconds(10)))
            .toList();
    clientsOfArchiver = members;
    Archiver archiver =
        new Archiver(
            new Host(
                process,
                () -> clock.instant().plus(archiverClockAhead),
                process::startThread,
                this::log),
            members,
            connection,
            () -> {
              if (connection.isClosed()) {
                throw new Killed();
              }
              return Cipher.NONE;
            },
            new Archiver.Options(OPTIONS.interval(), retention, List.of()));
    killsOfArchivers.add(() -> {
      connection.close();
      members.forEach(EtcdClient::close);
    });
    process.startThread(() -> {
      try {
        archiver.run();
      } catch (Killed _) {
        // Its other threads end with their next requests.
      } catch (IOException | InterruptedException | EtcdException e) {
        if (!connection.isClosed()) {
          throw new IllegalStateException("an archiver has given up", e);
        }
      }
    });
  }

  private void log(String sentence) {
    log.add(world.time() + " " + sentence);
    if (log.size() > 20) {
      log.remove();
    }
  }

  // ---- phases

  private void runCalmly(RestoreChecks checks, boolean reachesReplicas) {
    startArchiver(ClientRoute.DIRECT);
    // Forwarded reads, such as the first ones, may meet another replica, which has kept nothing.
    awaitWholePoint(checks);
    Point first = awaitWholePoint(checks);
    advance(CALM, checks);
    for (String name : reachesReplicas ? tenants.keySet() : List.of("default", "single")) {
      GAPLESS.require(
          chainStart(checks.newest().orElseThrow(), name) == chainStart(first, name),
          "keyspace %s has begun another chain: %s",
          name,
          log);
    }
  }

  private static long chainStart(Point point, String keyspace) {
    return point.entry(keyspace).flatMap(Entry::chain).orElseThrow().start();
  }

  private Point awaitWholePoint(RestoreChecks checks) {
    Instant begun = clock.instant();
    for (Duration left = SOON; left.isPositive(); left = left.minus(OPTIONS.interval())) {
      world.advance(OPTIONS.interval());
      Optional<Point> newest = checks.newest();
      if (newest
          .flatMap(Point::whole)
          .filter(span -> span.last().time().isAfter(begun))
          .isPresent()) {
        return newest.get();
      }
    }
    throw new Rule("ArchiversCatchUp").broken("there is no whole point: " + log);
  }

  /// Kills the only replica of a keyspace, and returns its machine.
  private Machine loseTenant(RestoreChecks checks) {
    long group = tenants.get("single").group;
    Machine holder = cluster.leader(group).life().machine();
    holder.kill();
    world.advance(CALM);
    Instant lost = clock.instant();
    world.advance(CALM);
    for (String name : List.of("default", "placed", "brief")) {
      Span span =
          checks.newest().flatMap(point -> point.entry(name)).flatMap(Entry::span).orElseThrow();
      ALONE.require(span.last().time().isAfter(lost), "%s ends with %s: %s", name, span, log);
    }
    return holder;
  }

  private void outlastRetention(RestoreChecks checks) {
    hasTransactions = false;
    var _ = loseTenant(checks);
    // The other keyspaces need the same point until their next bases are a period old, and the
    // retention deletes it two passes later.
    world.advance(RETENTION.multipliedBy(2).plus(CALM.multipliedBy(3)));
    checks.restoreEachSpan();
    tenants.remove("single").close();
    drop("single");
    world.advance(CALM);
    checks.restoreLatest("single");
    checks.restoreEachSpan(); // the other bases of the last whole point may have expired only now
    checks.verify();
    checks.verifyWithoutBase("single");
  }

  /// Each drop changes the settings, so that the next point reads them again.
  private void dropDuringPoints(RestoreChecks checks) {
    hasTransactions = false;
    List<String> names = IntStream.range(0, 20).mapToObj(i -> "gone" + i).toList();
    names.forEach(
        name -> cluster.await(cluster.begin(cluster.server(1), client -> create(client, name, 1))));
    awaitWholePoint(checks);
    awaitWholePoint(checks);
    for (String name : names) {
      drop(name);
      world.advance(Duration.ofMillis(random.nextInt(400)));
      checks.requireSettings();
    }
  }

  private void drop(String name) {
    cluster.await(
        cluster.begin(
            cluster.running().getFirst(),
            client -> {
              client.keyspaceAdmin().forceDrop(name);
              return true;
            }));
  }

  /// The other keyspaces become idle, so only their age ends the chains that share objects with the
  /// dropped one.
  private void outlastTerms(RestoreChecks checks) {
    ArchiveCoverage.Terms terms =
        cluster
            .await(
                cluster.begin(
                    cluster.server(1),
                    client ->
                        client.call(
                            ArchivesGrpc.getListMethod(),
                            ListArchivesRequest.getDefaultInstance())))
            .getArchives(0)
            .getCoverage()
            .getTerms();
    tenants.values().forEach(ArchivedTenant::stopWriting);
    world.advance(CALM.dividedBy(2));
    tenants.values().forEach(ArchivedTenant::close);
    List<String> objects = checks.objectsWith(tenants.remove("brief").group);
    drop("brief");
    world.advance(Duration.ofMillis(terms.getRetentionMillis()));
    checks.restoreLatest("brief");
    world.advance(Duration.ofMillis(terms.getErasureMillis() - terms.getRetentionMillis()));
    List<String> left = objects.stream().filter(store::has).toList();
    ERASED.require(left.isEmpty(), "the store still has %s", left);
  }

  private void rest(RestoreChecks checks) {
    hasTransactions = false;
    tenants.values().forEach(ArchivedTenant::close);
    long group =
        cluster.await(cluster.begin(cluster.server(1), client -> create(client, "idle", 0)));
    world.advance(CALM.multipliedBy(2));
    Point before = awaitWholePoint(checks);
    List<ReplicaStatus> rested = statusesOf(group);
    world.advance(CALM);
    RESTING.require(
        rested.equals(statusesOf(group)), "the replicas have made steps since %s", rested);

    // The archiver turns to another member, although all run on and the rest mark stays.
    clientsOfArchiver.getFirst().close();
    world.advance(CALM);
    world.advance(Point.ageMax(OPTIONS.interval()));
    long revision =
        cluster.await(
            cluster.begin(cluster.server(1), client -> overwrite(client.inKeyspace("idle"))));
    awaitWholePoint(checks); // it may have begun before the writes
    Point after = awaitWholePoint(checks);
    long archived = after.entry("idle").flatMap(Entry::span).orElseThrow().revision();
    NOTICED.require(archived == revision, "the archive has revision %d of %d", archived, revision);
    GAPLESS.require(
        chainStart(after, "idle") == chainStart(before, "idle"),
        "the idle keyspace has begun another chain: %s",
        log);
  }

  private List<ReplicaStatus> statusesOf(long group) {
    return cluster.running().stream()
        .flatMap(server -> server.core().groups().stream())
        .filter(each -> each.number() == group)
        .map(each -> each.status())
        .toList();
  }

  /// Writes a key twice, compacts the first version, and returns the revision.
  private static long overwrite(EtcdClient client) {
    var _ = client.put(SHARED, SHARED).orElseThrow();
    long revision = client.put(SHARED, SHARED).orElseThrow().revision();
    var _ = client.compact(revision);
    return revision;
  }

  private void shiftClock(RestoreChecks checks) {
    hasTransactions = false;
    archiverClockAhead = Duration.ofSeconds(-random.nextInt(30, 280));
    world.advance(CALM);
    Instant newest = checks.newest().orElseThrow().time();
    DATED.require(
        newest.isAfter(clock.instant().minus(CALM.dividedBy(2))),
        "a slow clock has given a point of %s the time %s",
        clock.instant(),
        newest);

    archiverClockAhead = Duration.ofDays(random.nextInt(1, 400));
    world.advance(CALM);
    newest = checks.newest().orElseThrow().time();
    DATED.require(
        newest.isBefore(clock.instant().plusSeconds(1)), "a point has the future time %s", newest);

    // An archiver tolerates this difference, although it is longer than the retention.
    archiverClockAhead = Duration.ofMinutes(4);
    world.advance(CALM);
    Point last = checks.newest().orElseThrow();
    DATED.require(last.time().isAfter(newest), "the archiver has not gone on: %s", log);
    RETAINED.require(
        last.oldest().point() == 1
            || last.oldest().time().isBefore(clock.instant().minus(RETENTION)),
        "at %s, the oldest point is %s",
        clock.instant(),
        last.oldest());
  }

  private void replaceArchiver(Optional<Duration> retention) {
    killsOfArchivers.remove().run();
    startArchiver(ClientRoute.DIRECT, retention);
  }

  private void competeForRetention(RestoreChecks checks) {
    hasTransactions = false;
    replaceArchiver(Optional.of(LONG_RETENTION));
    awaitWholePoint(checks);
    replaceArchiver(Optional.empty());
    world.advance(CALM);
    long active = awaitWholePoint(checks).source().archiver();
    startArchiver(ClientRoute.DIRECT);
    world.advance(CALM);
    STANDBY.require(
        awaitWholePoint(checks).source().archiver() == active,
        "the second archiver has taken over: %s",
        log);

    // Not even a full store lets the successor shorten the retention.
    killsOfArchivers.remove().run();
    tenants.values().forEach(ArchivedTenant::stopWriting);
    world.advance(RETENTION);
    store.limit(0);
    long bytes = store.bytes();
    world.advance(SOON);
    Optional<Duration> kept = checks.newest().flatMap(Point::retention);
    STANDBY.require(
        store.bytes() == bytes && kept.equals(Optional.of(LONG_RETENTION)),
        "the retention is %s: %s",
        kept,
        log);
  }

  private void fillStore(RestoreChecks checks) {
    FAILURES.require(isReported(), "no finding says that the store is full: %s", log);
    long bytes = store.bytes();
    replaceArchiver(OPTIONS.retention());
    world.await("AFullStoreIsCleaned", RETENTION, () -> store.bytes() < bytes);
    store.limit(Integer.MAX_VALUE);
    world.advance(CALM);
    awaitWholePoint(checks);
    checks.restoreEachSpan();
    checks.verify();
    FAILURES.require(!isReported(), "a working archive is reported: %s", log);
  }

  private void loseObjects(RestoreChecks checks) {
    store.deleteAll();
    world.advance(Duration.ofMinutes(1).plus(CALM));
    tenants.keySet().forEach(checks::restoreLatest);
  }

  private void injectFault() {
    Machine machine = world.machine(1 + random.nextInt(MEMBERS));
    long nanos = random.nextLong(Duration.ofSeconds(6).toNanos());
    switch (random.nextInt(8)) {
      case 0 -> {
        if (cluster.running().size() == MEMBERS) {
          machine.kill();
          world.after(nanos, machine::start);
        }
      }
      case 1 -> {
        Link link = new Link(machine.id(), new NodeId(machine.id().value() % MEMBERS + 1));
        world.network().cut(link);
        world.after(nanos, () -> world.network().restore(link));
      }
      case 2 -> {
        store.setDown(true);
        world.after(nanos, () -> store.setDown(false));
      }
      case 3, 4 -> {
        if (killsOfArchivers.size() > 1 || random.nextBoolean()) {
          world.after(nanos / 4, killsOfArchivers.remove());
        }
        startArchiver(random.nextBoolean() ? ClientRoute.FAULTY : ClientRoute.DIRECT);
      }
      case 5 ->
          change(client ->
              client
                  .keyspaceAdmin()
                  .update("moving", KeyspaceOptions.NONE.withReplicas(2 + random.nextInt(3))));
      default -> change(this::dropOrCreate);
    }
  }

  private void change(Consumer<EtcdClient> change) {
    if (!isChangingKeyspace) {
      isChangingKeyspace = true;
      var _ =
          cluster
              .begin(
                  cluster.running().getFirst(),
                  client -> {
                    change.accept(client);
                    return true;
                  })
              .whenComplete((_, _) -> isChangingKeyspace = false);
    }
  }

  /// A keyspace whose creation has seemed to fail has no model, and stays empty.
  private void dropOrCreate(EtcdClient client) {
    if (client.keyspaces().stream().anyMatch(each -> each.name().equals("brief"))) {
      Optional.ofNullable(tenants.remove("brief")).ifPresent(ArchivedTenant::close);
      client.dropKeyspace("brief");
    } else {
      add("brief", create(client, "brief", 3));
    }
  }

  private void recover(RestoreChecks checks) {
    hasFaults = false;
    hasTransactions = false;
    world.heal();
    store.setDown(false);
    tenants.values().forEach(ArchivedTenant::stopWriting);
    world.await("KeyspacesAreChanged", SOON, () -> !isChangingKeyspace);
    awaitWholePoint(checks);
    advance(CALM.multipliedBy(2), checks);
    checks.restoreEachSpan();
    checks.verify();
    STEADY.forEach(checks::restoreWithoutBase);
    Point newest = awaitWholePoint(checks);
    Duration kept = Duration.between(newest.oldest().time(), newest.time());
    PRUNED.require(
        kept.compareTo(RETENTION) >= 0 && newest.oldest().point() > 1,
        "the points from %s to %s are kept",
        newest.oldest(),
        newest.stamp());
    REPORTED.require(!isReported(), "a working archive is reported: %s", log);
    killsOfArchivers.forEach(Runnable::run);
    world.advance(Point.ageMax(OPTIONS.interval()).plusSeconds(5));
    REPORTED.require(isReported(), "no finding says that the archivers have stopped");
  }

  private boolean isReported() {
    return cluster
        .await(
            cluster.begin(
                cluster.server(1 + random.nextInt(MEMBERS)),
                client ->
                    client.call(
                        FindingsGrpc.getListMethod(), ListFindingsRequest.getDefaultInstance())))
        .getFindingsList()
        .stream()
        .anyMatch(finding -> finding.getKind().equals("archive_behind"));
  }
}
