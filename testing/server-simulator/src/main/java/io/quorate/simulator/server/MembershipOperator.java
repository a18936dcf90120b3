package io.quorate.simulator.server;

import io.quorate.simulator.server.inprocess.Request;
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
        PAUSE_MILLIS_MAX,
        () -> {
          if (!stopped) {
            busy = true;
            act();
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
    } else {
      scheduleNext();
    }
  }

  private void add() {
    long id = joining;
    ask(
        Request.addMember(SimulatedServer.url(id)),
        members -> members.contains(id),
        () -> {
          world.count("members added");
          joining++;
          world.world().machine((int) id).join();
          scheduleNext();
        });
  }

  private void remove(Machine machine) {
    ask(
        Request.removeMember(machine.id().value()),
        members -> !members.contains(machine.id().value()),
        () -> {
          world.count("members removed");
          retire(machine, 1);
        });
  }

  /// Stops a removed server when all groups have a quorum without it. Groups follow a change of
  /// members only after a while. While another server has a damaged value, this one is needed to
  /// repair it. Damage is found when it is read. Only a daily check finds it outside of the values,
  /// so after the faults this server does not wait for that.
  private void retire(Machine machine, int attempts) {
    boolean areValuesRead = stopped && attempts > READS_OF_VALUES;
    boolean isNeeded =
        areValuesRead
            ? !world.world().canGoOnWithout(machine)
            : !world.world().canDecideWithout(machine);
    if (!isNeeded && world.groups().stream().allMatch(ReplicatedGroup::hasAppliedMembers)) {
      machine.leave();
      scheduleNext();
    } else {
      var _ = world.ask(Request.hash(), "default", _ -> {}); // reads all values of a server
      world.after(RETRY_MILLIS_MAX, () -> retire(machine, attempts + 1));
    }
  }

  /// Repeats a request until it has succeeded. After an error it reads the members first, because
  /// the change may have been made.
  private void ask(Request<?> request, Predicate<List<Long>> isDone, Runnable done) {
    Runnable again = () -> world.after(RETRY_MILLIS_MAX, () -> ask(request, isDone, done));
    boolean asked =
        world.ask(
            request,
            "default",
            reply -> {
              if (reply.isOk()) {
                done.run();
              } else {
                world.count("member changes: " + reply.code());
                look(members -> {
                  if (isDone.test(members)) {
                    done.run();
                  } else {
                    again.run();
                  }
                });
              }
            });
    if (!asked) {
      again.run();
    }
  }

  private void look(Consumer<List<Long>> then) {
    Runnable again = () -> world.after(RETRY_MILLIS_MAX, () -> look(then));
    boolean asked =
        world.ask(
            Request.listMembers(), "default", reply -> reply.answer().ifPresentOrElse(then, again));
    if (!asked) {
      again.run();
    }
  }
}
