package io.quorate.simulator.server;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.quorate.api.auth.UserAddOptions;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserDeleteRequest;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseKeepAliveRequest;
import io.quorate.api.etcd.LeaseKeepAliveResponse;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyspaceOptions;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.event.Link;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.World;
import io.quorate.workloads.testbed.Wiretap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A bound user watches, renews and waits for a lock at each member. Then it loses its access,
/// while a member is cut off, hears late of the cluster state or restarts, or the keyspace moves.
final class RandomAccessLosses {
  private static final Rule REFUSED = new Rule("LostAccessRefusesCalls");
  private static final Rule ENDED = new Rule("LostAccessEndsCalls");
  private static final Rule KEPT = new Rule("OthersKeepTheirCalls");
  private static final Duration END_MAX = Duration.ofSeconds(5);
  private static final Duration STEP = Duration.ofMillis(250);
  private static final int STEPS = 32;
  private static final long HOLDER = 1;
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
  private static final WatchRequest WATCH =
      WatchRequest.newBuilder()
          .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
          .build();
  private static final LeaseKeepAliveRequest RENEWAL =
      LeaseKeepAliveRequest.newBuilder().setID(HOLDER).build();

  private enum Loss {
    DELETE,
    UNBIND,
    REVOKE,
    SUSPEND
  }

  private record Sent(String method, int member, SingleCall<?, ?> call) {
    /// As in etcd, a stream stays when its only watcher is refused.
    boolean isOpen() {
      return call.end.isEmpty() && (call.responses.isEmpty() || hasSucceeded());
    }

    boolean hasSucceeded() {
      return call.responses.stream()
          .anyMatch(each ->
              switch (each) {
                case WatchResponse watch -> !watch.getCanceled();
                case LeaseKeepAliveResponse renewal -> renewal.getTTL() > 0;
                default -> true;
              });
    }

    @Override
    public String toString() {
      return "%s at member %d (%s, %s)".formatted(method, member, call.responses, call.end);
    }
  }

  private final PlacedKeyspace keyspace;
  private final SimulatedCluster cluster;
  private final World world;
  private final RandomGenerator random;
  private long lastLease = HOLDER;

  private RandomAccessLosses(PlacedKeyspace keyspace) {
    this.keyspace = keyspace;
    this.cluster = keyspace.cluster;
    this.world = keyspace.world;
    this.random = world.newRandom("access");
  }

  /// Throws if the simulation of a seed breaks a rule.
  static void simulate(long seed, EngineName engine) {
    try (PlacedKeyspace keyspace = new PlacedKeyspace(seed, engine)) {
      new RandomAccessLosses(keyspace).run();
    }
  }

  private void run() {
    BoundTenants.enableLogins(cluster);
    keyspace.grant(HOLDER, 3600);
    var _ = keyspace.call(LockGrpc.getLockMethod(), lock(HOLDER));
    ClientRoute colleague = addUser("colleague");
    List<Loss> losses = new ArrayList<>(List.of(Loss.values()));
    Collections.shuffle(losses, random);
    for (Loss loss : losses) {
      Sent other =
          send(
              loss == Loss.SUSPEND ? ClientRoute.DIRECT : colleague,
              1,
              WatchGrpc.getWatchMethod(),
              WATCH);
      runRound(loss);
      KEPT.require(other.isOpen(), "%s has ended another user's %s", loss, other);
      other.call.cancel();
    }
  }

  private void runRound(Loss loss) {
    ClientRoute user = addUser(loss.name());
    List<Sent> open = openCalls(user);
    Runnable repair = disturb();
    int crashed = PlacedKeyspace.MEMBERS - cluster.running().size();
    world.advance(Duration.ofMillis(random.nextBoolean() ? 0 : random.nextInt(4000)));
    // These calls race with the loss, and make each member read the users just before it.
    for (int member = 1; member <= PlacedKeyspace.MEMBERS; member++) {
      open.add(send(user, member, WatchGrpc.getWatchMethod(), WATCH));
    }
    asRoot(root -> take(loss, root));
    List<Sent> late = observe(loss, user, open);
    repair.run();
    late.addAll(observe(loss, user, open));
    late.forEach(each -> REFUSED.require(!each.hasSucceeded(), "%s succeeds after %s", each, loss));
    late.forEach(each -> each.call.cancel());
    asRoot(root -> setSuspended(false, root));
    // As in etcd, the key of a call whose server has crashed may stay until its lease ends.
    ENDED.require(deleteWaiters() <= crashed, "%s leaves keys in the lock's queue", loss);
  }

  /// The user logs in with a certificate or with a token.
  private ClientRoute addUser(String name) {
    boolean hasPassword = random.nextInt(3) == 0;
    var _ =
        keyspace.call(
            AuthGrpc.getUserAddMethod(),
            AuthUserAddRequest.newBuilder()
                .setName(name)
                .setPassword(name)
                .setOptions(UserAddOptions.newBuilder().setNoPassword(!hasPassword))
                .build());
    asRoot(root -> root.keyspaceAdmin().bindUser(name, PlacedKeyspace.NAME));
    if (!hasPassword) {
      return ClientRoute.DIRECT.withUser(name);
    }
    var login = AuthenticateRequest.newBuilder().setName(name).setPassword(name).build();
    String token = keyspace.call(AuthGrpc.getAuthenticateMethod(), login).getToken();
    return ClientRoute.DIRECT
        .withUser("no user")
        .withWiretap(
            new Wiretap() {
              @Override
              public void begins(Metadata headers) {
                headers.put(Wiretap.header("token"), token);
              }
            });
  }

  private List<Sent> openCalls(ClientRoute user) {
    List<Sent> open = new ArrayList<>();
    for (int member = 1; member <= PlacedKeyspace.MEMBERS; member++) {
      keyspace.grant(++lastLease, 3600);
      open.add(send(user, member, WatchGrpc.getWatchMethod(), WATCH));
      open.add(send(user, member, LeaseGrpc.getLeaseKeepAliveMethod(), RENEWAL));
      open.add(send(user, member, LockGrpc.getLockMethod(), lock(lastLease)));
    }
    world.advance(Duration.ofSeconds(1));
    open.forEach(each -> KEPT.require(each.isOpen(), "%s has ended before the loss", each));
    return open;
  }

  /// Returns the repair. Member 1 is spared, since root uses it.
  private Runnable disturb() {
    Machine leader = cluster.leader(1).life().machine();
    Machine victim = world.machine(2 + random.nextInt(4));
    Machine peer = leader.equals(victim) ? world.machine(1) : leader;
    int kind = random.nextInt(5);
    world.announce("disturbance " + kind + " of member " + victim.id());

    return switch (kind) {
      case 0 ->
          cut(victim, world.machines().stream().filter(each -> !each.equals(victim)).toList());
      case 1 -> cut(victim, List.of(peer));
      case 2 -> {
        Link link = new Link(peer.id(), victim.id());
        world.network().setExtraDelay(link, Duration.ofMillis(random.nextInt(800)).toNanos());
        yield () -> world.network().setExtraDelay(link, 0);
      }
      case 3 -> {
        victim.kill();
        yield victim::start;
      }
      default -> {
        keyspace.beginMove(
            random.longs(1, PlacedKeyspace.MEMBERS + 1).distinct().limit(3).toArray());
        yield keyspace::awaitMove;
      }
    };
  }

  private Runnable cut(Machine victim, List<Machine> others) {
    for (Machine other : others) {
      cluster.cut(victim, other);
      cluster.cut(other, victim);
    }
    return cluster::heal;
  }

  private static void take(Loss loss, EtcdClient root) {
    switch (loss) {
      case DELETE ->
          root.call(
              AuthGrpc.getUserDeleteMethod(),
              AuthUserDeleteRequest.newBuilder().setName(loss.name()).build());
      case UNBIND -> root.keyspaceAdmin().unbindUser(loss.name());
      case REVOKE -> root.keyspaceAdmin().revokeUser(loss.name());
      case SUSPEND -> setSuspended(true, root);
    }
  }

  private static void setSuspended(boolean isSuspended, EtcdClient root) {
    var _ =
        root.keyspaceAdmin()
            .update(PlacedKeyspace.NAME, KeyspaceOptions.NONE.withSuspended(isSuspended));
  }

  /// Repeats a change until it is acknowledged. An earlier attempt may have deleted the user.
  private void asRoot(Consumer<EtcdClient> change) {
    var _ =
        cluster.await(
            cluster.begin(
                cluster.server(1),
                root -> {
                  while (true) {
                    try {
                      change.accept(root);
                      return true;
                    } catch (EtcdException e) {
                      cluster.clientProcess().pauseUpTo(500);
                      if (String.valueOf(e.getMessage()).contains("user name not found")) {
                        return true;
                      }
                    }
                  }
                }));
  }

  /// Checks that the open calls end, and returns new calls that must not succeed. A member without
  /// a leader may still show what it has, so new watches only have to end.
  private List<Sent> observe(Loss loss, ClientRoute user, List<Sent> open) {
    List<Sent> late = new ArrayList<>();
    Map<Integer, Duration> ledSince = new TreeMap<>();
    for (int step = 0; step < STEPS; step++) {
      for (int member = 1; member <= PlacedKeyspace.MEMBERS; member++) {
        if (hasLeader(member)) {
          ledSince.putIfAbsent(member, world.time());
        } else {
          ledSince.remove(member);
        }
        if (step % 8 == 0) {
          late.add(send(user, member, KVGrpc.getPutMethod(), PUT));
          late.add(
              send(
                  user,
                  member,
                  KVGrpc.getRangeMethod(),
                  RangeRequest.newBuilder().setKey(KEY).build()));
          late.add(send(user, member, LeaseGrpc.getLeaseKeepAliveMethod(), RENEWAL));
        }
        if (step == 0) {
          open.add(send(user, member, WatchGrpc.getWatchMethod(), WATCH));
        }
      }
      for (Sent each : open) {
        Duration led = world.time().minus(ledSince.getOrDefault(each.member, world.time()));
        ENDED.require(!each.isOpen() || led.compareTo(END_MAX) < 0, "%s outlasts %s", each, loss);
      }
      world.advance(STEP);
    }
    return late;
  }

  private boolean hasLeader(int member) {
    return cluster
        .server(new NodeId(member))
        .flatMap(server -> server.core().groups().getLast().status().engine().leader())
        .isPresent();
  }

  /// Empties the lock's queue behind its holder, and returns the number of keys.
  private long deleteWaiters() {
    var request =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k/" + HOLDER + "\0"))
            .setRangeEnd(ByteString.copyFromUtf8("k0"));
    return keyspace.call(KVGrpc.getDeleteRangeMethod(), request.build()).getDeleted();
  }

  private static LockRequest lock(long lease) {
    return LockRequest.newBuilder().setName(KEY).setLease(lease).build();
  }

  private <Q> Sent send(ClientRoute user, int member, MethodDescriptor<Q, ?> method, Q request) {
    SingleCall<Q, ?> call = new SingleCall<>(keyspace, user, member, method, false);
    call.send(request);
    if (method.getType().clientSendsOneMessage()) {
      call.halfClose();
    }
    return new Sent(method.getFullMethodName(), member, call);
  }
}
