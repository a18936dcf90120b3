package io.quorate.simulator.server;

import io.quorate.net.HostPort;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.flags.InitialCluster;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.start.join.Applicant;
import io.quorate.server.start.join.DrawnIdentity;
import io.quorate.server.start.join.JoinAnswer;
import io.quorate.server.start.join.JoinRequest;
import io.quorate.server.start.join.JoinService;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.NodeProcess;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.Settings;
import io.quorate.wal.memory.MemoryDisk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Servers with `--initial-cluster-state=auto`. A [Host] is a name with an address and a disk. Each
/// id that it draws is another machine of the world.
final class AutoCluster extends SimulatedCluster {
  private static final Rule ONE_CLUSTER = new Rule("NeverTwoClusters");
  private static final Rule USED_ONCE = new Rule("NoIdentityIsUsedTwice");
  private static final int MACHINES = 20;
  private static final long TIMEOUT_NANOS = 400_000_000;

  private final RandomGenerator random = world.newRandom("join messages");
  private final List<Host> hosts = new ArrayList<>();
  private final int listed;
  private final EngineName engine;

  /// The ids that a log has had, and its host.
  private final Map<Long, Host> owners = new TreeMap<>();

  private long lastId;
  private SortedMap<String, Long> founded = new TreeMap<>();
  private List<Host> cutOff = List.of();

  /// @param listed the number of servers in `--initial-cluster`
  AutoCluster(long seed, int listed, EngineName engine) {
    super(seed, MACHINES, 1, Settings.ORDINARY.withEngine(engine), false);
    this.listed = listed;
    this.engine = engine;
    world.machine(1).leave();
  }

  /// Adds a host that is down. If an earlier one has this number, that one keeps the address.
  Host add(int number, boolean hasCertificate) {
    hosts.add(new Host(number, hasCertificate));
    return hosts.getLast();
  }

  /// The ids of the latest founders; empty before the first ones.
  Collection<Long> founderIds() {
    return founded.values();
  }

  /// Separates these hosts from the others, and ends the last partition.
  void partition(List<Host> side) {
    cutOff = side;
    heal();
    owners.forEach((from, sender) ->
        owners.forEach((to, receiver) -> {
          if (!reaches(sender, receiver)) {
            cut(world.machine(from.intValue()), world.machine(to.intValue()));
          }
        }));
  }

  private boolean reaches(Host from, Host to) {
    return cutOff.contains(from) == cutOff.contains(to);
  }

  /// The servers found the cluster themselves, so only their clocks are old.
  @Override
  public Map<NodeId, MemoryDisk> oldDisks() {
    return Map.of();
  }

  @Override
  public void start(NodeProcess node) {
    owners.get(node.id().value()).startNode(node);
  }

  private static String url(int number) {
    return "https://n%d:1".formatted(number);
  }

  /// A request and its answer each take some time, in which their sender may die.
  private void send(Host from, HostPort address, JoinRequest request, Consumer<JoinAnswer> reply) {
    Host to =
        hosts.stream()
            .filter(host -> host.options.name().equals(address.host()))
            .findFirst()
            .orElseThrow();
    AtomicBoolean isAnswered = new AtomicBoolean();
    Consumer<JoinAnswer> once =
        answer -> {
          if (!isAnswered.getAndSet(true)) {
            reply.accept(answer);
          }
        };
    world.after(TIMEOUT_NANOS, () -> once.accept(new JoinAnswer.Wait("no answer")));
    later(() -> {
      if (reaches(from, to)) {
        to.receive(request, from.hasCertificate, answer -> later(() -> once.accept(answer)));
      }
    });
  }

  private void later(Runnable action) {
    world.after(random.nextLong(1, TIMEOUT_NANOS / (random.nextInt(4) == 0 ? 2 : 20)), action);
  }

  private void noteFounders(SortedMap<String, Long> ids) {
    if (!ids.equals(founded)) {
      List<Host> survivors = hosts.stream().filter(Host::belongsToCluster).toList();
      ONE_CLUSTER.require(
          survivors.isEmpty(),
          "%s found a cluster, while %s belong to that of %s",
          ids,
          survivors,
          founded);
      world.foundAnew(Map.of());
      founded = ids;
    }
  }

  final class Host implements DrawnIdentity.Store {
    private final ServerOptions options;
    private final boolean hasCertificate;
    private Optional<DrawnIdentity> file = Optional.empty();
    private Optional<Machine> log = Optional.empty();
    private Optional<Applicant> applicant = Optional.empty();
    private Optional<JoinService> service = Optional.empty();

    private Host(int number, boolean hasCertificate) {
      String all =
          IntStream.rangeClosed(1, listed)
              .mapToObj(each -> "n" + each + "=" + url(each))
              .collect(Collectors.joining(","));
      this.hasCertificate = hasCertificate;
      this.options =
          SimulatedServer.options(
              new NodeId(number),
              engine,
              List.of(
                  "--initial-cluster-state=auto",
                  "--initial-cluster=" + all,
                  "--initial-advertise-peer-urls=" + url(number),
                  "--zone=z" + number % 3));
    }

    @Override
    public Optional<DrawnIdentity> read() {
      return file;
    }

    @Override
    public void write(DrawnIdentity identity) {
      if (!identity.founders().isEmpty()) {
        noteFounders(identity.founders());
      }
      file = Optional.of(identity);
    }

    /// The identity under which this host may still vote.
    Optional<DrawnIdentity> identity() {
      return file.filter(stored -> log.isPresent() || !stored.isUsed());
    }

    private boolean belongsToCluster() {
      return log.isPresent() || identity().filter(its -> !its.founders().isEmpty()).isPresent();
    }

    Optional<Machine> log() {
      return log;
    }

    Optional<SimulatedServer> server() {
      return log.flatMap(machine -> AutoCluster.this.server(machine.id()));
    }

    void start() {
      log.ifPresent(Machine::start);
      if (log.isEmpty() && applicant.isEmpty()) {
        applicant = Optional.of(new Applicant(options, this, () -> ++lastId));
        ask(applicant.get());
      }
    }

    void kill() {
      applicant = Optional.empty();
      log.ifPresent(random.nextBoolean() ? Machine::kill : Machine::losePower);
    }

    /// With `--wal-dir`, the log may be lost alone.
    void wipe() {
      kill();
      log.ifPresent(Machine::leave);
      file = file.filter(_ -> log.isPresent() && random.nextInt(3) == 0);
      log = Optional.empty();
    }

    private void ask(Applicant process) {
      SortedMap<String, JoinAnswer> answers = new TreeMap<>();
      process
          .peers()
          .forEach((peer, urls) ->
              send(
                  this,
                  urls.getFirst().hostPort(),
                  process.request(),
                  answer -> {
                    answers.put(peer, answer);
                    if (runs(process) && answers.size() == process.peers().size()) {
                      boolean mayStart = process.decide(answers, true).isPresent();
                      later(() -> endRound(process, mayStart));
                    }
                  }));
    }

    private boolean runs(Applicant process) {
      return applicant.equals(Optional.of(process));
    }

    private void endRound(Applicant process, boolean mayStart) {
      if (runs(process) && mayStart) {
        createLog(process.request().member().id());
      } else if (runs(process)) {
        ask(process);
      }
    }

    private void createLog(long id) {
      USED_ONCE.require(
          owners.put(id, this) == null, "%s creates a second log for node %d", this, id);
      applicant = Optional.empty();
      file = file.map(DrawnIdentity::used);
      log = Optional.of(world.machine((int) id));
      partition(cutOff);
      log.get().join();
    }

    private void startNode(NodeProcess node) {
      InitialCluster cluster = options.cluster().withDrawnIds(file.orElseThrow().founders());
      Map<Long, List<String>> known = new TreeMap<>();
      if (!cluster.drawnIds().isEmpty()) {
        cluster.founders().forEach((id, urls) -> known.put(id, HttpUrl.texts(urls)));
        node.markFoundedAt(Applicant.FIRST_VERSION);
      }
      startServer(node, options.withCluster(cluster), known);
      SimulatedServer server = server().orElseThrow();
      service =
          Optional.of(
              server
                  .core()
                  .joinService((address, request, reply) ->
                      send(
                          this,
                          address,
                          request,
                          answer -> server.execute(() -> reply.accept(answer)))));
    }

    private void receive(JoinRequest request, boolean isCertified, Consumer<JoinAnswer> reply) {
      applicant.ifPresent(process -> reply.accept(process.answer(request)));
      server()
          .ifPresent(server ->
              server.execute(
                  () -> reply.accept(service.orElseThrow().answer(request, isCertified))));
    }

    @Override
    public String toString() {
      return "%s %s %s"
          .formatted(options.name(), file, applicant.map(Applicant::obstacle).orElse(""));
    }
  }
}
