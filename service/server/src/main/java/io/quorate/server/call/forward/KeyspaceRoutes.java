package io.quorate.server.call.forward;

import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.peer.Fitness;
import io.quorate.server.base.peer.MemberCalls;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Member;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.Keyspaces;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Says whether this member serves a keyspace, and which members to call otherwise. The answers
/// come from this member's catalogue, which may be old, so a callee checks [#served] itself.
///
/// Thread-safe.
public final class KeyspaceRoutes {
  private final ClusterState state;
  private final Keyspaces hosted;
  private final MemberCalls calls;
  private final Fitness.OfReplicas fitness;
  private final LongPredicate canServe;
  private final SlowReplicas slow = new SlowReplicas();

  /// The member to call first, by keyspace.
  private final Map<String, NodeId> preferred = new ConcurrentHashMap<>();

  /// @param canServe see [io.quorate.server.members.progress.ProgressMonitor#canServe]
  public KeyspaceRoutes(
      ClusterState state,
      Keyspaces hosted,
      MemberCalls calls,
      Fitness.OfReplicas fitness,
      LongPredicate canServe) {
    this.canServe = canServe;
    this.fitness = fitness;
    this.state = state;
    this.hosted = hosted;
    this.calls = calls;
  }

  /// This member's replica, unless it is still catching up or was removed from its group.
  public Optional<Keyspace> served(String name) {
    Optional<Keyspace> replica = hosted.find(name);
    KeyspaceEntry entry = placed(name);
    return entry == null ? replica : replica.filter(found -> isServing(found, entry));
  }

  /// A replica is promoted when it has caught up. But one that returns to a member may replay a
  /// configuration in which that member voted before.
  private static boolean isServing(Keyspace replica, KeyspaceEntry entry) {
    ReplicaStatus status = replica.status();
    Engine.Status engine = status.engine();
    return replica.entry().group() == entry.group()
        && entry.placement().isHeldBy(engine.self())
        && engine.configuration().isVoter(engine.self())
        && (engine.leads() || status.appliedIndex() >= entry.placement().settledIndex());
  }

  /// Whether a new call is executed at this member. A replica that leaves gets calls only if no
  /// other takes them, since its removal makes the outcomes of its open writes unknown.
  public boolean isLocal(String name) {
    KeyspaceEntry entry = placed(name);
    return entry == null || (served(name).isPresent() && !isLeaving(entry, calls.self()));
  }

  /// Whether this member's replica is too impaired for calls, and a fitter one answers.
  public boolean hasFitterReplica(String name) {
    KeyspaceEntry entry = catalogue().named(name);
    if (entry == null) {
      return false;
    }
    Fitness own = fitnessOf(entry, calls.self());
    if (!own.isImpaired() || (canServe.test(entry.group()) && hasLeader(name))) {
      return false;
    }
    List<NodeId> holders = holders(entry);
    return holders.contains(calls.self())
        && holders.stream()
            .anyMatch(
                member -> !calls.isSuspected(member) && fitnessOf(entry, member).isBetterThan(own));
  }

  private Fitness fitnessOf(KeyspaceEntry entry, NodeId member) {
    return fitness.of(entry.group(), member);
  }

  private boolean hasLeader(String name) {
    return hosted.find(name).flatMap(replica -> replica.status().engine().leader()).isPresent();
  }

  SlowReplicas slow() {
    return slow;
  }

  /// The members to call, the most promising one first. Only this member if the keyspace is not in
  /// the catalogue, or is on all members and has no fitter replica.
  public List<NodeId> replicas(String name) {
    KeyspaceEntry entry = catalogue().named(name);
    if (entry == null || !(isPlaced(entry) || hasFitterReplica(name))) {
      return List.of(calls.self());
    }
    List<NodeId> holders = holders(entry);
    NodeId first = preferred.get(name);
    holders.sort(
        Comparator.comparing(calls::isSuspected)
            .thenComparing(member -> fitnessOf(entry, member))
            .thenComparing(member -> isLeaving(entry, member))
            .thenComparingLong(member -> slow.lastNoted(name, member))
            .thenComparing(member -> !member.equals(first)));
    return holders;
  }

  /// A learner refuses most calls.
  private List<NodeId> holders(KeyspaceEntry entry) {
    List<NodeId> holders = new ArrayList<>();
    for (Member member : state.members()) {
      NodeId id = new NodeId(member.id());
      if (entry.placement().isHeldBy(id) && (isPlaced(entry) || !member.learner())) {
        holders.add(id);
      }
    }
    return holders;
  }

  /// Notes that a replica has taken a call. Later calls go to its leader, which saves them a hop.
  public void accepted(String name, NodeId replica, NodeId leader) {
    boolean isSuspected = calls.isSuspected(leader);
    if (isSuspected) {
      calls.recheck(leader);
    }
    if (catalogue().named(name) != null) {
      preferred.put(name, isSuspected ? replica : leader);
    }
  }

  /// The keyspaces of `all` that this member [serves][#served].
  public Keyspaces serving(Keyspaces all) {
    return new Keyspaces() {
      @Override
      public Optional<Keyspace> find(String name) {
        return served(name).filter(Keyspace::isOpen);
      }

      @Override
      public Optional<Keyspace> findDefault() {
        return all.findDefault();
      }

      @Override
      public Optional<KeyspaceEntry> findPlaced(String name) {
        return Optional.ofNullable(catalogue().named(name))
            .filter(entry ->
                isPlaced(entry)
                    || entry.isRestoring()
                    || (entry.isDefault() && find(name).isEmpty()));
      }

      @Override
      public void refresh(Consumer<Outcome<?>> then) {
        all.refresh(then);
      }

      @Override
      public void refreshFor(String name, Consumer<Outcome<?>> then) {
        all.refreshFor(name, then);
      }

      @Override
      public void tryRefresh(Consumer<Outcome<?>> then) {
        all.tryRefresh(then);
      }
    };
  }

  /// Whether every member serves the keyspace.
  boolean isEverywhere(String name) {
    KeyspaceEntry entry = catalogue().named(name);
    return entry != null && !isPlaced(entry);
  }

  /// Whether a newer catalogue may have a keyspace with this name, which this member's lacks.
  boolean isUnlisted(String name) {
    return catalogue().named(name) == null && KeyspaceEntry.isName(name);
  }

  /// The client URLs of the member to call first.
  List<String> clientUrls(String name) {
    return replicas(name).stream()
        .limit(1)
        .flatMap(first -> state.members().stream().filter(member -> member.id() == first.value()))
        .flatMap(member -> member.clientUrls().stream())
        .toList();
  }

  Catalogue catalogue() {
    return state.catalogue();
  }

  void forget(String name) {
    preferred.remove(name);
  }

  private @Nullable KeyspaceEntry placed(String name) {
    KeyspaceEntry entry = catalogue().named(name);
    return entry != null && isPlaced(entry) ? entry : null;
  }

  static boolean isPlaced(KeyspaceEntry entry) {
    return !entry.placement().isEverywhere() || entry.placement().isMoving();
  }

  private static boolean isLeaving(KeyspaceEntry entry, NodeId member) {
    return entry.placement().leaving().contains(member);
  }
}
