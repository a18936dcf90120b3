package io.quorate.server.cluster;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// A command that changes the [PlacementSettings]. All of these commands are idempotent, and may be
/// submitted only if [ClusterState#supportsPlacement].
public sealed interface PlacementCommand extends ClusterCommand {
  /// Changes the settings that are present.
  record Configure(
      Optional<Integer> defaultReplicas,
      Optional<Boolean> paused,
      Optional<Duration> replaceAfter,
      Optional<Integer> concurrentMoves)
      implements PlacementCommand {}

  /// @param zone empty for none
  record SetZone(NodeId member, String zone) implements PlacementCommand {}

  record SetDraining(NodeId member, boolean isDraining) implements PlacementCommand {}

  /// @param voters of the cluster's own groups; empty for all voting members
  record SetVoters(SortedSet<NodeId> voters) implements PlacementCommand {
    public SetVoters {
      voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
    }
  }

  /// Smallest number of these commands in the log.
  int FIRST_KIND = 128;

  int CONFIGURE = FIRST_KIND;
  int SET_ZONE = FIRST_KIND + 1;
  int SET_DRAINING = FIRST_KIND + 2;
  int SET_VOTERS = FIRST_KIND + 3;

  /// The command is refused unless all of these are members.
  default Collection<NodeId> namedMembers() {
    return switch (this) {
      case Configure _ -> List.of();
      case SetZone(var member, _) -> List.of(member);
      case SetDraining(var member, _) -> List.of(member);
      case SetVoters(var voters) -> voters;
    };
  }

  @Override
  default Bytes encode() {
    Encoder out = new Encoder().u8(MemberFormat.VERSION);
    switch (this) {
      case Configure(var replicas, var paused, var replaceAfter, var moves) -> {
        out.u8(CONFIGURE).flag(replicas.isPresent());
        replicas.ifPresent(out::u32);
        out.flag(paused.isPresent());
        paused.ifPresent(out::flag);
        out.flag(replaceAfter.isPresent());
        replaceAfter.ifPresent(time -> out.u64(time.toMillis()));
        out.flag(moves.isPresent());
        moves.ifPresent(out::u32);
      }
      case SetZone(var member, var zone) -> out.u8(SET_ZONE).u64(member.value()).text(zone);
      case SetDraining(var member, var isDraining) ->
          out.u8(SET_DRAINING).u64(member.value()).flag(isDraining);
      case SetVoters(var voters) -> MemberFormat.writeIds(voters, out.u8(SET_VOTERS));
    }
    return out.toBytes();
  }

  /// @throws IOException if the bytes are not a valid command of this kind
  static PlacementCommand decode(int kind, Decoder<IOException> in) throws IOException {
    return switch (kind) {
      case CONFIGURE ->
          new Configure(
              in.flag() ? Optional.of(in.u32()) : Optional.empty(),
              in.flag() ? Optional.of(in.flag()) : Optional.empty(),
              in.flag() ? Optional.of(Duration.ofMillis(in.u64())) : Optional.empty(),
              in.flag() ? Optional.of(in.u32()) : Optional.empty());
      case SET_ZONE -> new SetZone(new NodeId(in.u64()), in.text());
      case SET_DRAINING -> new SetDraining(new NodeId(in.u64()), in.flag());
      case SET_VOTERS -> new SetVoters(MemberFormat.readIds(in));
      default -> throw new IOException("kind %d of command is unknown".formatted(kind));
    };
  }
}
