package io.quorate.server.cluster;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import java.io.IOException;
import java.util.Collections;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;

/// A command that changes the keyspaces in [ClusterState]. [Update], [Move], [Settle], and [Create]
/// with limits or a placement, may be submitted only if [ClusterState#supportsPlacement]. Those
/// that [need tags][KeyspaceEntry#needsTags] may be submitted only if [ClusterState#supportsTags].
public sealed interface KeyspaceCommand extends ClusterCommand {
  /// @param founders the first members of the group
  /// @param keyspacesMax largest number of keyspaces, including this one but not the default one
  /// @param checked refuse the command if a founder is not a member any more. May be set only if no
  ///   member runs a release before
  ///   [io.quorate.runtime.codec.PeerMessage.Version#CHECKED_KEYSPACES], since those do not check
  record Create(
      String name,
      KeyspaceEntry.Kind kind,
      Configuration founders,
      EngineName engine,
      TaggedSettings settings,
      int keyspacesMax,
      boolean checked,
      Placement placement)
      implements KeyspaceCommand {
    public Create {
      settings = TaggedSettings.NONE.after(settings.withoutReplicas());
    }

    /// Creates a keyspace on every member, whose only limit is its quota.
    public Create(
        String name,
        Configuration founders,
        EngineName engine,
        Quota quota,
        int keyspacesMax,
        boolean checked) {
      this(
          name,
          KeyspaceEntry.Kind.ofNew(name),
          founders,
          engine,
          TaggedSettings.of(quota),
          keyspacesMax,
          checked,
          Placement.EVERYWHERE);
    }

    KeyspaceEntry entry(long group) {
      return new KeyspaceEntry(name, group, kind, founders, engine, settings, placement, false);
    }

    private int number() {
      if (KeyspaceEntry.needsTags(name, kind, settings)) {
        return CREATE_TAGGED;
      }
      return settings.hasOnlyQuota() && placement.equals(Placement.EVERYWHERE)
          ? CREATE
          : CREATE_PLACED;
    }

    private void writeTo(Encoder out) {
      int number = number();
      writeFounders(founders, out.u8(number).text(name));
      out.u8(KeyspaceCommand.number(engine));
      if (number == CREATE_TAGGED) {
        kind.writeTo(out);
        settings.writeTo(out);
        placement.writeTo(out.u32(keyspacesMax).flag(checked));
        return;
      }
      out.u64(settings.quota().orElse(Quota.DEFAULT).number()).u32(keyspacesMax);
      if (number == CREATE_PLACED) {
        UntaggedSettings.writeLimits(settings, out.flag(checked));
        placement.writeTo(out);
      } else if (checked) {
        out.flag(true);
      }
    }

    private static Create read(int number, Decoder<IOException> in) throws IOException {
      String name = in.text();
      Configuration founders = readFounders(in);
      EngineName engine = KeyspaceCommand.engine(in.u8());
      if (number == CREATE_TAGGED) {
        return new Create(
            name,
            KeyspaceEntry.Kind.read(in),
            founders,
            engine,
            TaggedSettings.read(in),
            in.u32(),
            in.flag(),
            Placement.read(in));
      }
      Quota quota = Quota.of(in.u64());
      Create plain =
          new Create(name, founders, engine, quota, in.u32(), !in.atEnd() && in.u8() != 0);
      return number == CREATE
          ? plain
          : new Create(
              name,
              plain.kind,
              founders,
              engine,
              UntaggedSettings.readLimits(in).withQuota(quota),
              plain.keyspacesMax,
              plain.checked,
              Placement.read(in));
    }
  }

  /// Creates a keyspace that [is being restored][KeyspaceEntry#isRestoring], and drops the former
  /// one of that name in the same step. Needs the same cluster version as [Update].
  ///
  /// @param formerGroup 0 if no keyspace has the name
  record BeginRestore(long formerGroup, Create create) implements KeyspaceCommand {}

  /// Opens a restored keyspace to clients.
  record EndRestore(long group) implements KeyspaceCommand {}

  /// Names only the settings that it changes, so concurrent updates of different ones do not undo
  /// each other.
  record Update(long group, TaggedSettings change) implements KeyspaceCommand {}

  /// Begins a move of a keyspace, or redirects the running one.
  ///
  /// @param expectedVersion of the [Placement] on which the move is based
  /// @param members the wanted voters; empty for all members
  record Move(long group, long expectedVersion, SortedSet<NodeId> members)
      implements KeyspaceCommand {
    public Move {
      members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
    }
  }

  /// Ends a move. The leader of the keyspace's group submits this command when its committed
  /// configuration is exactly the wanted one.
  ///
  /// @param expectedVersion of the [Placement] that the group has reached
  /// @param configurationIndex of that configuration in the group's log
  record Settle(long group, long expectedVersion, long configurationIndex)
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
  int CREATE_PLACED = FIRST_KIND + 2;
  int UPDATE = FIRST_KIND + 3;
  int MOVE = FIRST_KIND + 4;
  int SETTLE = FIRST_KIND + 5;
  int BEGIN_RESTORE = FIRST_KIND + 6;
  int END_RESTORE = FIRST_KIND + 7;
  int CREATE_TAGGED = FIRST_KIND + 8;
  int UPDATE_TAGGED = FIRST_KIND + 9;

  @Override
  default Bytes encode() {
    Encoder out = new Encoder();
    out.u8(MemberFormat.VERSION);
    switch (this) {
      case Create create -> create.writeTo(out);
      case BeginRestore(var formerGroup, var create) ->
          create.writeTo(out.u8(BEGIN_RESTORE).u64(formerGroup));
      case EndRestore(var group) -> out.u8(END_RESTORE).u64(group);
      case Update(var group, var change)
          when Catalogue.isInitial(group) || !UntaggedSettings.canHold(change) ->
          change.writeTo(out.u8(UPDATE_TAGGED).u64(group));
      case Update(var group, var change) ->
          UntaggedSettings.writeChange(change, out.u8(UPDATE).u64(group));
      case Move(var group, var version, var members) ->
          MemberFormat.writeIds(members, out.u8(MOVE).u64(group).u64(version));
      case Settle(var group, var version, var index) ->
          out.u8(SETTLE).u64(group).u64(version).u64(index);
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
      case CREATE, CREATE_PLACED, CREATE_TAGGED -> Create.read(kind, in);
      case BEGIN_RESTORE -> {
        long formerGroup = in.u64();
        if (decode(in.u8(), in) instanceof Create create) {
          yield new BeginRestore(formerGroup, create);
        }
        throw new IOException("a restore creates no keyspace");
      }
      case END_RESTORE -> new EndRestore(in.u64());
      case UPDATE -> new Update(in.u64(), UntaggedSettings.readChange(in));
      case UPDATE_TAGGED -> new Update(in.u64(), TaggedSettings.read(in));
      case MOVE -> new Move(in.u64(), in.u64(), MemberFormat.readIds(in));
      case SETTLE -> new Settle(in.u64(), in.u64(), in.u64());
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
    MemberFormat.writeIds(founders.voters(), out);
  }

  static Configuration readFounders(Decoder<IOException> in) throws IOException {
    return Configuration.of(MemberFormat.readIds(in));
  }
}
