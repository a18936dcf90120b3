package io.quorate.server.cluster;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// A command that changes the keyspaces in [ClusterState].
public sealed interface KeyspaceCommand extends ClusterCommand {
  /// @param founders the first members of the group
  /// @param keyspacesMax largest number of keyspaces, including this one but not the default one
  /// @param checked refuse the command if a founder is not a member any more. May be set only if no
  ///   member runs a release before
  ///   [io.quorate.runtime.codec.PeerMessage.Version#CHECKED_KEYSPACES], since those do not check
  record Create(
      String name,
      Configuration founders,
      EngineName engine,
      Quota quota,
      int keyspacesMax,
      boolean checked)
      implements KeyspaceCommand {}

  /// @param group the group of the keyspace to drop. It prevents dropping a new keyspace with the
  ///   same name. Empty while a member runs a release before
  ///   [io.quorate.runtime.codec.PeerMessage.Version#CHECKED_KEYSPACES], which identifies the
  ///   keyspace only by name
  record Drop(String name, OptionalLong group) implements KeyspaceCommand {}

  /// Smallest number of a keyspace command in the log.
  int FIRST_KIND = 32;

  int CREATE = FIRST_KIND;
  int DROP = FIRST_KIND + 1;

  @Override
  default Bytes encode() {
    Encoder out = new Encoder();
    out.u8(MemberFormat.VERSION);
    switch (this) {
      case Create(var name, var founders, var engine, var quota, var keyspacesMax, var checked) -> {
        out.u8(CREATE).text(name);
        writeFounders(founders, out);
        out.u8(number(engine)).u64(quota.number()).u32(keyspacesMax);
        if (checked) {
          out.flag(true);
        }
      }
      case Drop(var name, var group) -> {
        out.u8(DROP).text(name);
        if (group.isPresent()) {
          out.u64(group.getAsLong());
        }
      }
    }
    return out.toBytes();
  }

  /// @throws IOException if the bytes are not a valid command of this kind
  static KeyspaceCommand decode(int kind, Decoder<IOException> in) throws IOException {
    return switch (kind) {
      case CREATE ->
          new Create(
              in.text(),
              readFounders(in),
              engine(in.u8()),
              Quota.of(in.u64()),
              in.u32(),
              !in.atEnd() && in.u8() != 0);
      case DROP ->
          new Drop(in.text(), !in.atEnd() ? OptionalLong.of(in.u64()) : OptionalLong.empty());
      default -> throw new IOException("kind %d of command is unknown".formatted(kind));
    };
  }

  static int number(EngineName engine) {
    return switch (engine) {
      case RAFT -> 1;
      case MULTI_PAXOS -> 2;
    };
  }

  static EngineName engine(int number) throws IOException {
    return switch (number) {
      case 1 -> EngineName.RAFT;
      case 2 -> EngineName.MULTI_PAXOS;
      default -> throw new IOException("engine %d is unknown".formatted(number));
    };
  }

  /// Founders are always voters.
  static void writeFounders(Configuration founders, Encoder out) {
    out.u16(founders.voters().size());
    for (NodeId founder : founders.voters()) {
      out.u64(founder.value());
    }
  }

  static Configuration readFounders(Decoder<IOException> in) throws IOException {
    List<NodeId> founders = new ArrayList<>();
    for (int count = in.u16(); count > 0; count--) {
      founders.add(new NodeId(in.u64()));
    }
    return Configuration.of(founders);
  }
}
