package io.quorate.simulator.server.lease;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvResult;
import io.quorate.kv.format.KvCodec;
import io.quorate.simulator.world.World;
import io.quorate.store.KvStateMachine;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Compares what clients were told about their leases with what the log has done to these.
final class LeaseRules implements KvStateMachine.Listener {
  /// Until when a client may rely on a lease, and when it has ended: nanoseconds by its id.
  final Map<Long, Long> promised = new HashMap<>();

  final Map<Long, Long> ended = new HashMap<>();

  int confirmedRenewals;
  int unansweredRenewals;
  int takeovers;

  /// Whether a renewal got no response although all faults had ended.
  boolean isStuck;

  private final World world;

  /// The ids of the leases that live, by their numbers.
  private final Map<Long, Long> living = new HashMap<>();

  private long appliedIndex;

  /// Whether a client was told that a lease has ended although it lived, or the reverse.
  private boolean isAnyDenied;

  private boolean isAnyRevived;

  LeaseRules(World world) {
    this.world = world;
  }

  /// A command takes effect when the first member applies it.
  @Override
  public void onApplied(KvStateMachine keys, long index, Bytes encoded, KvResult result) {
    if (index <= appliedIndex) {
      return;
    }
    appliedIndex = index;
    Command command = KvCodec.decode(encoded);
    world.announce(command.toString());
    switch (command) {
      case Command.GrantLease(var id, _) ->
          living.put(keys.store().lease(id).orElseThrow().number(), id);
      case Command.ExpireLease(_, var number) when keys.store().hasEnded(number) ->
          Optional.ofNullable(living.remove(number)).ifPresent(id -> ended.put(id, now()));
      case Command.TakeOverLeases _ -> takeovers++;
      default -> {}
    }
  }

  Optional<Long> idOfLiving(long number) {
    return Optional.ofNullable(living.get(number));
  }

  /// A client may rely on a lease for its TTL from the time at which it sent its request.
  void promise(long lease, Duration sentAt, long ttl) {
    promised.merge(lease, sentAt.plusSeconds(ttl).toNanos(), Math::max);
  }

  /// @param ttl of the response; 0 says that the lease has ended
  void onRenewed(long lease, Duration sentAt, long ttl) {
    world.announce("the renewal of lease " + lease + " at " + sentAt + " gets TTL " + ttl);
    if (ttl > 0) {
      confirmedRenewals++;
      promise(lease, sentAt, ttl);
      isAnyRevived |= ended.getOrDefault(lease, now()) < sentAt.toNanos();
    } else {
      isAnyDenied |= !ended.containsKey(lease);
    }
  }

  /// How much longer than promised a lease has lived; nothing if no client relies on it.
  Duration late(long lease) {
    long end = ended.getOrDefault(lease, now());
    return Duration.ofNanos(end - promised.getOrDefault(lease, end));
  }

  /// The rule that was broken; empty if there is none. To be called when all leases should have
  /// ended.
  String brokenRule() {
    if (isAnyRevived) {
      return "EndedLeasesStayEnded";
    }
    if (isAnyDenied || promised.keySet().stream().anyMatch(lease -> late(lease).isNegative())) {
      return "LeasesNeverEndEarly";
    }
    if (isStuck) {
      return "RenewalsAreAnswered";
    }
    return living.isEmpty() ? "" : "LeasesEnd";
  }

  private long now() {
    return world.time().toNanos();
  }
}
