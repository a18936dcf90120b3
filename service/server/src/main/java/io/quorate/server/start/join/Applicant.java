package io.quorate.server.start.join;

import io.quorate.bytes.ControlCharacters;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.server.cluster.Member;
import io.quorate.server.flags.ClusterIds;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.start.join.JoinAnswer.Empty;
import io.quorate.server.start.join.JoinAnswer.Founded;
import io.quorate.server.start.join.JoinAnswer.IdUsed;
import io.quorate.server.start.join.JoinAnswer.Permit;
import io.quorate.server.start.join.JoinAnswer.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// A server without data, which decides from its peers' answers whether to found a cluster or to
/// join one. It asks all peers in rounds, one round at a time.
///
/// 1. If all peers are empty, the applicant *proposes* the cluster of their ids and its own.
/// 2. If all peers propose that cluster, too, it *founds* it, durably.
/// 3. If a peer has founded a cluster with its id, it founds the same one.
///
/// Without the proposals, a disk that is lost during a round would split the founders: A could
/// found `{a,b,c}`, while B has heard that A is empty, and founds `{a,b,c'}`. With them, B needs
/// A's proposal of `{a,b,c'}`. A founder proposes nothing, and proposals never return to a lost
/// disk. So a second cluster is founded only when every disk that has founded the first one is
/// lost.
///
/// Not thread-safe.
public final class Applicant {
  /// Only servers of this release or a later one answer, so their cluster begins at this version. A
  /// negotiation would need all founders, and the version is needed to replace a lost one.
  public static final ClusterVersion FIRST_VERSION = new ClusterVersion(0, 6);

  private final ServerOptions options;
  private final DrawnIdentity.Store store;
  private final LongSupplier newIds;
  private final long settings;
  private DrawnIdentity identity;
  private long proposal;
  private String obstacle = "no peer has answered yet";

  /// @param newIds unique, and never 0
  public Applicant(ServerOptions options, DrawnIdentity.Store store, LongSupplier newIds) {
    this.options = options;
    this.store = store;
    this.newIds = newIds;
    this.settings = fingerprint(options);
    this.identity = store.read().filter(stored -> !stored.isUsed()).orElseGet(this::draw);
  }

  private static long fingerprint(ServerOptions options) {
    ServerOptions.InitialContent content = options.initialContent();
    return options.ids().clusterId()
        + Objects.hash(
            options.cluster().members().keySet(),
            options.engine().word(),
            content.enablesAuth(),
            content.backup().isPresent());
  }

  private DrawnIdentity draw() {
    DrawnIdentity drawn = new DrawnIdentity(newIds.getAsLong(), new TreeMap<>(), false);
    store.write(drawn);
    return drawn;
  }

  /// The servers to ask, by name.
  public SortedMap<String, List<HttpUrl>> peers() {
    SortedMap<String, List<HttpUrl>> peers = new TreeMap<>(options.cluster().members());
    peers.remove(options.name());
    return peers;
  }

  public JoinRequest request() {
    List<String> urls = HttpUrl.texts(options.addresses().advertisePeers());
    return new JoinRequest(
        new Member(identity.id(), options.name(), urls, List.of(), false), options.engine().word());
  }

  /// The answer to another applicant, or to a member that checks this server's address.
  public JoinAnswer answer(JoinRequest request) {
    if (identity.founders().isEmpty()) {
      return new Empty(options.name(), identity.id(), settings, proposal);
    }
    return identity.founders().containsValue(request.member().id())
        ? new Founded(identity.founders())
        : new Wait("it is founding the cluster");
  }

  /// Why the last round has given no permit, for operators.
  public String obstacle() {
    return obstacle;
  }

  /// Ends a round.
  ///
  /// @param answers one for each of the [#peers]
  /// @param mayPropose false while a member of a running cluster may be dialing this server
  public Optional<Permit> decide(SortedMap<String, JoinAnswer> answers, boolean mayPropose) {
    if (answers.entrySet().stream().anyMatch(each -> hasOwnId(each.getKey(), each.getValue()))) {
      identity = draw();
      proposal = 0;
      return waitFor("its id was in use, so it has drawn another one");
    }
    if (!identity.founders().isEmpty()) {
      return found(identity.founders());
    }
    return first(Founded.class, answers)
        .map(peer -> found(peer.founders()))
        .orElseGet(() -> first(Permit.class, answers).or(() -> propose(answers, mayPropose)));
  }

  /// That happens with copies of a volume.
  private boolean hasOwnId(String peer, JoinAnswer answer) {
    return answer instanceof IdUsed
        || (answer instanceof Empty empty
            && empty.name().equals(peer)
            && empty.id() == identity.id());
  }

  private static <A> Optional<A> first(Class<A> kind, Map<String, JoinAnswer> answers) {
    return answers.values().stream().filter(kind::isInstance).map(kind::cast).findFirst();
  }

  private Optional<Permit> propose(SortedMap<String, JoinAnswer> answers, boolean mayPropose) {
    List<String> objections = new ArrayList<>();
    List<Empty> empty = new ArrayList<>();
    answers.forEach((peer, answer) -> {
      objection(peer, answer).ifPresent(text -> objections.add(peer + ": " + text));
      if (answer instanceof Empty its) {
        empty.add(its);
      }
    });
    if (!objections.isEmpty()) {
      return waitFor(String.join(". ", objections));
    }
    if (!options.cluster().members().containsKey(options.name())) {
      return waitFor("the servers in --initial-cluster have not founded the cluster yet");
    }
    if (!mayPropose) {
      return waitFor(
          "all servers in --initial-cluster are empty, but a member of a cluster may be dialing this one; if that lasts, add the member to the flag or stop it");
    }
    SortedMap<String, Long> founders = new TreeMap<>(Map.of(options.name(), identity.id()));
    empty.forEach(peer -> founders.put(peer.name(), peer.id()));
    proposal = ClusterIds.of(founders).clusterId();
    List<String> undecided =
        empty.stream().filter(peer -> peer.proposal() != proposal).map(Empty::name).toList();
    return undecided.isEmpty()
        ? found(founders)
        : waitFor(
            "all servers are empty; it needs the agreement of " + String.join(", ", undecided));
  }

  private Optional<String> objection(String peer, JoinAnswer answer) {
    return switch (answer) {
      case Wait(var reason) -> Optional.of(reason);
      case Empty empty when !empty.name().equals(peer) ->
          Optional.of(
              "%s answers at its address".formatted(ControlCharacters.escape(empty.name())));
      case Empty empty when empty.settings() != settings ->
          Optional.of(
              "it is empty, but differs in --initial-cluster, --initial-cluster-token, --initial-auth, --initial-backup or --engine");
      case Empty _, Permit _, IdUsed _ -> Optional.empty();
    };
  }

  private Optional<Permit> found(SortedMap<String, Long> founders) {
    if (!options.cluster().members().keySet().containsAll(founders.keySet())
        || !Objects.equals(founders.get(options.name()), identity.id())) {
      return waitFor(
          "it is one of the founders %s; keep its --name, and list them all in --initial-cluster"
              .formatted(founders.keySet()));
    }
    DrawnIdentity founder = new DrawnIdentity(identity.id(), founders, false);
    store.write(founder);
    identity = founder;
    obstacle = "it is founding the cluster";
    return Optional.of(new Founded(founders));
  }

  private Optional<Permit> waitFor(String reason) {
    obstacle = reason;
    return Optional.empty();
  }
}
