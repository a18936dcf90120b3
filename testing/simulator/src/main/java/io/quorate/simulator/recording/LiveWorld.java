package io.quorate.simulator.recording;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;
import io.quorate.protocol.scenario.Conversation;
import io.quorate.protocol.scenario.NodeState;
import io.quorate.protocol.scenario.RunningTimer;
import io.quorate.protocol.scenario.ScenarioRun;
import io.quorate.protocol.scenario.Step;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Five engines that run by themselves: messages arrive after a latency, and timers run out at
/// times that a seed determines.
///
/// All that happens is a command of a [Conversation], so the run up to any moment is a scenario. A
/// run is full, and stands still, before that scenario would be too long to be played.
final class LiveWorld {
  static final List<NodeId> SERVERS = LongStream.rangeClosed(1, 5).mapToObj(NodeId::new).toList();

  /// The rest of a scenario's length is left for changes in the player.
  static final int CHARACTERS_MOST = ScenarioRun.CHARACTERS_MOST * 9 / 10;

  /// Three times the default, so that a heartbeat is answered before the next one leaves.
  private static final long HEARTBEAT_MILLIS = 3 * LiveNetwork.LATENCY_MILLIS;

  private static final int LETTERS = 26;

  private final long seed;
  private final Conversation conversation;
  private final LiveNetwork network = new LiveNetwork();
  private final LiveNews news = new LiveNews();
  private final Map<NodeId, NodeState> states = new LinkedHashMap<>();

  /// The virtual time in milliseconds.
  private long now;

  /// The time of the engines. It follows [#now] when a command needs it.
  private long clock;

  private int steps;
  private int requests;

  /// A message that ends or a timer that runs out.
  private record Due(long at, Runnable event) {}

  LiveWorld(Engine engine, long seed) {
    this.seed = seed;
    this.conversation = new Conversation(engine.protocol());
    conversation.comment("Five servers start with empty logs.", "五台服务器启动，日志均为空。");
    perform("options heartbeatMillis=" + HEARTBEAT_MILLIS);
    perform("nodes " + SERVERS.stream().map(NodeId::toString).collect(Collectors.joining(" ")));
    perform("time +0ms"); // starts the servers
    states.putAll(conversation.firstStates());
    news.add(now, LiveNews.Kind.STARTED, List.of(), "");
  }

  // ---- time

  /// Carries out all that is due up to this time, or until the run is full.
  ///
  /// @param afterInstant is called after the last event of each instant
  void runUntil(long time, Runnable afterInstant) {
    Optional<Due> next = next(time);
    while (next.isPresent()) {
      next.get().event.run();
      next = next(time);
      if (next.isEmpty() || next.get().at > now) {
        afterInstant.run();
      }
    }
    if (!isFull()) {
      now = time;
    }
  }

  private Optional<Due> next(long time) {
    if (isFull()) {
      return Optional.empty();
    }
    return Stream.concat(
            network.flights().stream().map(this::due),
            conversation.timers().stream().map(this::due))
        .reduce((first, other) -> other.at < first.at ? other : first)
        .filter(due -> due.at <= time);
  }

  private Due due(LiveNetwork.Flight flight) {
    long at = network.endOf(flight, now);
    String verb = network.isLost(flight, now) ? "drop " : "deliver ";
    return new Due(
        at,
        () -> {
          now = at;
          performNow(verb + network.choice(flight));
        });
  }

  private Due due(RunningTimer timer) {
    long at = deadline(timer);
    return new Due(
        at,
        () -> {
          now = at;
          if (at == millis(timer.earliest())) {
            clock = at; // the command moves the clock that far
          }
          performNow("expire %s %s".formatted(timer.node(), ScriptRecorder.word(timer.timer())));
        });
  }

  /// When the timer runs out, in milliseconds. It depends only on the seed and the timer.
  long deadline(RunningTimer timer) {
    long key = (seed * 1_000_003 + timer.since()) * 31 + SERVERS.indexOf(timer.node());
    return new SplittableRandom(key).nextLong(millis(timer.earliest()), millis(timer.latest()) + 1);
  }

  static long millis(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos);
  }

  private void performNow(String command) {
    if (clock < now) {
      perform("time +%dms".formatted(now - clock));
      clock = now;
    }
    perform(command);
  }

  private void perform(String command) {
    for (Step step : conversation.perform(command)) {
      steps++;
      network.follow(step, now);
      step.state().ifPresent(state -> change(step.node().orElseThrow(), step.kind(), state));
    }
  }

  private void change(NodeId server, Step.Kind cause, NodeState after) {
    NodeState before = state(server);
    states.put(server, after);
    if (before.up() && after.up()) {
      news.compare(now, server, cause, before, after);
    }
  }

  // ---- actions

  /// Carries out an action now. One that would change nothing is ignored.
  void act(LiveAction action) {
    List<NodeId> servers = action.servers();
    switch (action.kind()) {
      case CRASH -> crash(servers.getFirst());
      case RESTART -> restart(servers.getFirst());
      case CUT -> cut(servers.getFirst(), servers.getLast());
      case HEAL -> heal(servers.getFirst(), servers.getLast());
      case ISOLATE -> isolate(servers.getFirst());
      case REPAIR -> repair();
      case PROPOSE -> propose(servers.getFirst());
      case REQUEST -> leader().ifPresentOrElse(this::propose, () -> tell(LiveNews.Kind.NO_LEADER));
    }
  }

  private void crash(NodeId server) {
    if (!state(server).up()) {
      return;
    }
    boolean led = LiveNews.leads(state(server));
    conversation.comment(server + " crashes.", server + " 崩溃。");
    performNow("crash " + server);
    if (states.values().stream().filter(NodeState::up).count() <= SERVERS.size() / 2) {
      tell(LiveNews.Kind.MAJORITY_LOST, server);
    } else {
      tell(led ? LiveNews.Kind.LEADER_CRASHED : LiveNews.Kind.CRASHED, server);
    }
  }

  private void restart(NodeId server) {
    if (!state(server).up()) {
      conversation.comment(server + " restarts from its disk.", server + " 从磁盘重启。");
      performNow("restart " + server);
      tell(LiveNews.Kind.RESTARTED, server);
    }
  }

  private void cut(NodeId one, NodeId other) {
    if (network.cut(LiveNetwork.Link.between(one, other))) {
      conversation.comment(
          "The link between %s and %s is cut.".formatted(one, other),
          "%s 和 %s 之间的链路被切断。".formatted(one, other));
      tell(LiveNews.Kind.CUT, one, other);
    }
  }

  private void heal(NodeId one, NodeId other) {
    if (network.heal(LiveNetwork.Link.between(one, other))) {
      conversation.comment(
          "The link between %s and %s works again.".formatted(one, other),
          "%s 和 %s 之间的链路已恢复。".formatted(one, other));
      tell(LiveNews.Kind.HEALED, one, other);
    }
  }

  private void isolate(NodeId server) {
    boolean changed = false;
    for (NodeId other : SERVERS) {
      changed |= !other.equals(server) && network.cut(LiveNetwork.Link.between(server, other));
    }
    if (changed) {
      conversation.comment("All links of %s are cut.".formatted(server), server + " 的所有链路被切断。");
      tell(LiveNews.Kind.ISOLATED, server);
    }
  }

  private void repair() {
    List<LiveNetwork.Link> cuts = network.cuts();
    List<NodeId> down = SERVERS.stream().filter(server -> !state(server).up()).toList();
    if (!cuts.isEmpty() || !down.isEmpty()) {
      conversation.comment("All links work, and all servers run.", "所有链路恢复，所有服务器运行。");
      cuts.forEach(network::heal);
      down.forEach(server -> performNow("restart " + server));
      tell(LiveNews.Kind.REPAIRED);
    }
  }

  private void propose(NodeId server) {
    if (!state(server).up()) {
      return;
    }
    int round = requests / LETTERS;
    String value = Character.toString('A' + requests % LETTERS) + (round == 0 ? "" : round + 1);
    requests++;
    conversation.comment(
        "A client sends request %s to %s.".formatted(value, server),
        "客户端向 %s 发送请求 %s。".formatted(server, value));
    performNow("propose %s %s".formatted(server, value));
    boolean appended = state(server).log().stream().anyMatch(entry -> entry.value().equals(value));
    news.add(
        now, appended ? LiveNews.Kind.PROPOSED : LiveNews.Kind.REFUSED, List.of(server), value);
  }

  private void tell(LiveNews.Kind kind, NodeId... servers) {
    news.add(now, kind, List.of(servers), "");
  }

  // ---- state

  /// Of the servers that consider themselves leaders, the one with the latest term.
  Optional<NodeId> leader() {
    return SERVERS.stream()
        .filter(server -> LiveNews.leads(state(server)))
        // A ballot such as 2.1 is ordered like that decimal number, since servers have one digit.
        .max(Comparator.comparing(server -> new BigDecimal(LiveNews.term(state(server)))));
  }

  NodeState state(NodeId server) {
    return Objects.requireNonNull(states.get(server));
  }

  Optional<RunningTimer> electionTimer(NodeId server) {
    return conversation.timers().stream()
        .filter(timer -> timer.node().equals(server) && timer.timer() == Timer.ELECTION)
        .findFirst();
  }

  List<NodeId> supporters(NodeId server) {
    return conversation.supporters(server);
  }

  LiveNetwork network() {
    return network;
  }

  List<LiveNews.Item> news() {
    return news.latest();
  }

  long now() {
    return now;
  }

  boolean isFull() {
    return conversation.length() >= CHARACTERS_MOST;
  }

  /// The run so far.
  String scenario() {
    return conversation.text();
  }

  /// The number of steps of [#scenario].
  int steps() {
    return steps;
  }
}
