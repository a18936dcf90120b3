package io.quorate.simulator.server;

import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.MemberListRequest;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.ReplicatedGroup;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Adds and removes members, one at a time. A removed machine does not return, because member ids
/// are not reused.
final class MembershipOperator {
  /// Enough to read those of all servers.
  private static final int READS_OF_VALUES = 100;

  private static final int PAUSE_MILLIS_MAX = 6000;
  private static final int PAUSE_WITH_TENANTS_MILLIS_MAX = 2000;
  private static final int RETRY_MILLIS_MAX = 500;

  private final ServerWorld world;
  private long joining;
  private boolean busy;
  private boolean stopped;

  /// @param founders the number of first members
  MembershipOperator(ServerWorld world, int founders) {
    this.world = world;
    this.joining = founders + 1L;
  }

  /// The id of the next member.
  long joining() {
    return joining;
  }

  boolean isIdle() {
    return !busy;
  }

  void stop() {
    stopped = true;
  }

  void scheduleNext() {
    busy = false;
    world.after(
        world.tenants().isPresent() ? PAUSE_WITH_TENANTS_MILLIS_MAX : PAUSE_MILLIS_MAX,
        () -> {
          if (!stopped) {
            busy = true;
            world
                .clientProcess()
                .startThread(() -> world.tenants().ifPresentOrElse(this::actWith, this::act));
          }
        });
  }

  private void act() {
    List<Machine> present = world.nodes();
    boolean mayAdd = joining <= world.world().machines().size();
    boolean mayRemove = present.size() > 1;
    if (mayAdd && (!mayRemove || world.random().nextBoolean())) {
      add();
    } else if (mayRemove) {
      remove(present.get(world.random().nextInt(present.size())));
    }
    scheduleNext();
  }

  /// Leaves enough members for all replicas, and also lets members die.
  private void actWith(Tenants tenants) {
    List<Machine> present = world.nodes();
    Machine machine = present.get(world.random().nextInt(present.size()));
    boolean hasSpareMember = present.size() > Tenants.REPLICAS;
    boolean isRemovable = machine.id().value() > Tenants.PERMANENT_MEMBERS;
    if (joining <= world.world().machines().size()
        && (!hasSpareMember || world.random().nextInt(3) > 0)) {
      add();
    } else if (hasSpareMember && isRemovable && world.random().nextBoolean()) {
      remove(machine);
    } else if (hasSpareMember && !isNeeded(machine, false)) {
      letDie(machine, tenants);
      if (isRemovable && world.random().nextBoolean()) {
        remove(machine);
      } else {
        machine.join();
      }
    }
    scheduleNext();
  }

  /// The machine stays down, also after the faults, until its replicas are replaced.
  private void letDie(Machine machine, Tenants tenants) {
    machine.losePower();
    machine.leave();
    world.count("members died");
    do {
      world.clientProcess().pauseUpTo(PAUSE_WITH_TENANTS_MILLIS_MAX);
    } while (tenants.awaitsReplacementOf(machine.id()));
  }

  private void add() {
    change(
        client -> client.addMember(List.of(SimulatedServer.url(joining))),
        members -> members.contains(joining));
    world.count("members added");
    world.world().machine((int) joining++).join();
  }

  private void remove(Machine machine) {
    long id = machine.id().value();
    change(client -> client.removeMember(id), members -> !members.contains(id));
    world.count("members removed");
    retire(machine);
  }

  /// Stops a removed server when all groups have a quorum without it. Groups follow a change of
  /// members only after a while. While another server has a damaged value, this one is needed to
  /// repair it. Damage is found when it is read. Only a daily check finds it outside of the values,
  /// so after the faults this server does not wait for that.
  private void retire(Machine machine) {
    for (int reads = 0; isNeeded(machine, stopped && reads >= READS_OF_VALUES); reads++) {
      // A hash reads all values of a server.
      var _ = world.anyServer().map(server -> world.begin(server, client -> client.hash(0)));
      world.clientProcess().pauseUpTo(RETRY_MILLIS_MAX);
    }
    machine.leave();
  }

  private boolean isNeeded(Machine machine, boolean areValuesRead) {
    boolean isSpare =
        areValuesRead
            ? world.world().canGoOnWithout(machine)
            : world.world().canDecideWithout(machine);
    return !isSpare || !world.groups().stream().allMatch(ReplicatedGroup::hasAppliedMembers);
  }

  /// Repeats a change until it has succeeded. After an error the operator reads the members first,
  /// because the change may have been made.
  private void change(Consumer<EtcdClient> request, Predicate<List<Long>> isDone) {
    while (true) {
      try (EtcdClient client = world.testbed().directClient()) {
        request.accept(client);
        return;
      } catch (EtcdException e) {
        world.count("member changes: " + e.failure().code());
      }
      if (isDone.test(awaitMembers())) {
        return;
      }
      world.clientProcess().pauseUpTo(RETRY_MILLIS_MAX);
    }
  }

  private List<Long> awaitMembers() {
    while (true) {
      try (EtcdClient client = world.testbed().directClient()) {
        return memberIds(client);
      } catch (EtcdException _) {
        world.clientProcess().pauseUpTo(RETRY_MILLIS_MAX);
      }
    }
  }

  /// A linearizable read of the members.
  static List<Long> memberIds(EtcdClient client) {
    MemberListRequest request = MemberListRequest.newBuilder().setLinearizable(true).build();
    return client.call(ClusterGrpc.getMemberListMethod(), request).getMembersList().stream()
        .map(member -> member.getID())
        .toList();
  }
}
