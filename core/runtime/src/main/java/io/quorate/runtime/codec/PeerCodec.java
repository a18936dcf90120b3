package io.quorate.runtime.codec;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.bytes.Parcel;
import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.Event.ChangeRefused.Reason;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.multipaxos.MultiPaxosMessage;
import io.quorate.protocol.raft.RaftMessage;
import io.quorate.runtime.codec.PeerMessage.CopyCheckRequest.Depth;
import io.quorate.runtime.codec.PeerMessage.NodeHealth.LogSpace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Encodes and decodes the frames between nodes. A frame contains any number of messages, also of
/// different groups.
public final class PeerCodec {
  private static final int RAFT = 1;
  private static final int MULTI_PAXOS = 32;
  private static final int FORWARD = 2;
  private static final int FORWARD_REFUSED = 3;
  private static final int SNAPSHOT_REQUEST = 4;
  private static final int SNAPSHOT_BLOCK = 5;
  private static final int SNAPSHOT_UNAVAILABLE = 6;
  private static final int CHANGE_QUESTION = 7;
  private static final int CHANGE_OBJECTION = 8;
  private static final int ALIVE = 9;
  private static final int MEND_QUESTION = 10;
  private static final int MEND_ANSWER = 11;
  private static final int STATE_SUM = 12;
  private static final int FITNESS = 13;
  private static final int WAITING = 14;

  /// Stays the same in every release, so that any two nodes can compare their versions.
  private static final int VERSION = 15;

  private static final int INCARNATIONS = 19;

  /// The group of a message that concerns no group.
  private static final long NO_GROUP = 0;

  private static final int NO_OBJECTION = 0;

  private static final int REGISTER = 16;
  private static final int SNAPSHOT_BLOCK_WITH_EPOCH = 17;
  private static final int STATE_SUM_WITH_BASIS = 18;

  private static final int REJOIN_REQUEST = 20;
  private static final int REJOIN_ANSWER = 21;
  private static final int NOT_MEMBER = 40;
  private static final int ADDRESSES = 22;

  private static final int NOTICE = 23;

  private static final int STATE_PART_REQUEST = 24;
  private static final int STATE_PART = 25;
  private static final int MARKS = 26;

  /// Stays the same in every release, as [#VERSION] does.
  private static final int VERSION_REPORT = 27;

  private static final int INVENTORY_REQUEST = 28;

  // Version 15. Tag 29 was the inventory of version 14.
  private static final int INVENTORY = 30;
  private static final int ANCESTRY = 31;

  private static final int COPY_CHECK_REQUEST = 60;
  private static final int COPY_CHECK_RESPONSE = 61;
  private static final int FORCED_REMOVAL = 62;
  private static final int CHANGE_HELD = 63;

  private final Encoder encoder = new Encoder();

  public PeerCodec() {}

  /// Adds a message to the frame being built.
  public void add(PeerMessage message) {
    switch (message) {
      case PeerMessage.Protocol(var group, RaftMessage raft) -> {
        encoder.u8(RAFT).u64(group);
        RaftCodec.encode(encoder, raft);
      }
      case PeerMessage.Protocol(var group, MultiPaxosMessage paxos) -> {
        encoder.u8(MULTI_PAXOS).u64(group);
        MultiPaxosCodec.encode(encoder, paxos);
      }
      case PeerMessage.Protocol(_, var foreign) ->
          throw new IllegalArgumentException("not a message of an engine: " + foreign);
      case PeerMessage.WakeRequest(var group) -> encoder.u8(WAITING).u64(group);
      case PeerMessage.NodeHeartbeat _ -> encoder.u8(ALIVE).u64(NO_GROUP);
      case PeerMessage.Version(var version, var wantsAnswer) ->
          encoder.u8(VERSION).u64(NO_GROUP).u8(version).flag(wantsAnswer);
      case PeerMessage.VersionReport report -> {
        encoder.u8(VERSION_REPORT).u64(NO_GROUP);
        StoredVersion.encode(encoder, report.release());
        StoredVersion.encode(encoder, report.allowed());
        StoredVersion.encode(encoder, report.ready());
        report.stored().encode(encoder);
        encoder.flag(report.wantsAnswer());
      }
      case PeerMessage.Incarnations(var byMember) -> {
        encoder.u8(INCARNATIONS).u64(NO_GROUP);
        add(byMember);
      }
      case PeerMessage.Marks(var byMember) ->
          Mark.encode(encoder.u8(MARKS).u64(NO_GROUP), byMember);
      case PeerMessage.Addresses(var byMember) -> {
        encoder.u8(ADDRESSES).u64(NO_GROUP).u32(byMember.size());
        byMember.forEach((node, where) -> RecordCodec.encode(encoder.u64(node.value()), where));
      }
      case PeerMessage.NodeHealth(var priority, var room) ->
          encoder.u8(FITNESS).u64(NO_GROUP).u8(priority).u8(number(room));
      case PeerMessage.Register(var group, var name, var paxos) ->
          PaxosCodec.encode(encoder.u8(REGISTER).u64(group).payload(name), paxos);
      case PeerMessage.Forward(var group, var epoch, var commands) -> {
        encoder.u8(FORWARD).u64(group).u64(epoch);
        ContentCodec.encodeCommands(encoder, commands);
      }
      case PeerMessage.ForwardRefused(var group, var commands, var logIsFull) -> {
        encoder.u8(FORWARD_REFUSED).u64(group).flag(logIsFull).u32(commands.size());
        for (RequestId id : commands) {
          encoder.u64(id.origin()).u64(id.sequence());
        }
      }
      case PeerMessage.SnapshotRequest(var group, var atLeast, var index, var offset) ->
          encoder.u8(SNAPSHOT_REQUEST).u64(group).u64(atLeast).u64(index).u64(offset);
      case PeerMessage.SnapshotBlock block -> addBlock(block);
      case PeerMessage.SnapshotUnavailable(var group, var index) ->
          encoder.u8(SNAPSHOT_UNAVAILABLE).u64(group).u64(index);
      case PeerMessage.ChangeCheckRequest(
              var group,
              var number,
              var target,
              var basis,
              var strict) -> {
        encoder.u8(CHANGE_QUESTION).u64(group).u64(number).u64(basis).flag(strict);
        ContentCodec.encode(encoder, target);
      }
      case PeerMessage.ChangeCheckResponse(var group, var number, var objection) ->
          encoder
              .u8(CHANGE_OBJECTION)
              .u64(group)
              .u64(number)
              .u8(objection.map(PeerCodec::number).orElse(NO_OBJECTION));
      case PeerMessage.StateChecksum(var group, var index, var sums, var basis) -> {
        boolean isFirst = basis.equals(ChecksumScope.DEFAULT);
        encoder.u8(isFirst ? STATE_SUM : STATE_SUM_WITH_BASIS).u64(group).u64(index);
        add(sums);
        if (!isFirst) {
          ChecksumScope.encode(encoder, basis);
        }
      }
      case PeerMessage.InventoryRequest(var number) ->
          encoder.u8(INVENTORY_REQUEST).u64(NO_GROUP).u64(number);
      case PeerMessage.InventoryResponse(var number, var inventory) ->
          InventoryCodec.encode(encoder.u8(INVENTORY).u64(NO_GROUP).u64(number), inventory);
      case PeerMessage.AncestryReport(var ancestry) ->
          ancestry.encode(encoder.u8(ANCESTRY).u64(NO_GROUP));
      case PeerMessage.DiskRebuildRequest(var number) ->
          encoder.u8(MEND_QUESTION).u64(NO_GROUP).u64(number);
      case PeerMessage.DiskRebuildResponse answer -> addAnswer(answer);
      case PeerMessage.Notice(var group, var content) ->
          encoder.u8(NOTICE).u64(group).payload(content);
      case PeerMessage.StatePartRequest(var group, var number, var question) ->
          encoder.u8(STATE_PART_REQUEST).u64(group).u64(number).payload(question);
      case PeerMessage.StatePart(var group, var number, var appliedIndex, var content) ->
          encoder.u8(STATE_PART).u64(group).u64(number).u64(appliedIndex).payload(content);
      case PeerMessage.CopyCheckRequest(var group, var number, var index, var depth) ->
          encoder.u8(COPY_CHECK_REQUEST).u64(group).u64(number).u64(index).u8(number(depth));
      case PeerMessage.CopyCheckResponse(var group, var number, var isIntact) ->
          encoder.u8(COPY_CHECK_RESPONSE).u64(group).u64(number).flag(isIntact);
      case PeerMessage.ChangeHeld(var group, var target, var isDamaged) ->
          ContentCodec.encode(encoder.u8(CHANGE_HELD).u64(group).flag(isDamaged), target);
      case PeerMessage.ForcedRemoval(var group, var member) ->
          encoder.u8(FORCED_REMOVAL).u64(group).u64(member.value());
      case PeerMessage.RejoinRequest(var group, var number) ->
          encoder.u8(REJOIN_REQUEST).u64(group).u64(number);
      case PeerMessage.NotMember(var group, var number, var forgotten) ->
          RecordCodec.encode(encoder.u8(NOT_MEMBER).u64(group).u64(number), forgotten);
      case PeerMessage.RejoinResponse(var group, var number, var index, var objection) ->
          encoder
              .u8(REJOIN_ANSWER)
              .u64(group)
              .u64(number)
              .u64(index)
              .u8(objection.map(PeerCodec::number).orElse(NO_OBJECTION));
    }
  }

  private void addBlock(PeerMessage.SnapshotBlock block) {
    encoder.u8(block.sourceEpoch().isPresent() ? SNAPSHOT_BLOCK_WITH_EPOCH : SNAPSHOT_BLOCK);
    encoder.u64(block.group()).u64(block.index()).u64(block.offset()).payload(block.content());
    block.sourceEpoch().ifPresent(this::add);
  }

  private void add(Engine.Epoch epoch) {
    encoder.u64(epoch.number()).u64(epoch.owner().value());
  }

  private static Engine.Epoch epoch(Decoder<MalformedException> in) {
    return new Engine.Epoch(in.u64(), new NodeId(in.u64()));
  }

  private void addAnswer(PeerMessage.DiskRebuildResponse answer) {
    encoder.u8(MEND_ANSWER).u64(NO_GROUP).u64(answer.number());
    encoder.flag(answer.rebuilding()).flag(answer.registers());
    encoder.u32(answer.replicas().size());
    for (PeerMessage.ReplicaSummary standing : answer.replicas()) {
      encoder.u64(standing.group()).u8(tag(standing.engine()));
      add(standing.epoch());
      encoder.u64(standing.lastIndex()).u64(standing.leader().map(NodeId::value).orElse(0L));
      ContentCodec.encode(encoder, standing.configuration());
    }
    add(answer.incarnations());
    encoder.u32(answer.dropped().size());
    answer.dropped().forEach(encoder::u64);
  }

  private void add(Map<NodeId, Long> numbers) {
    encoder.u32(numbers.size());
    numbers.forEach((node, number) -> encoder.u64(node.value()).u64(number));
  }

  /// The size of the current frame so far, in bytes.
  public long size() {
    return encoder.size();
  }

  /// Returns the current frame and starts a new one.
  public Parcel finish() {
    return encoder.toParcel();
  }

  /// Decodes the messages of a frame.
  ///
  /// @throws MalformedException if the frame is malformed
  public static List<PeerMessage> decode(Parcel frame) {
    Decoder<MalformedException> in = Decoder.of(frame, MalformedException::new);
    List<PeerMessage> messages = new ArrayList<>(2); // rarely more
    while (!in.atEnd()) {
      int tag = in.u8();
      long group = in.u64();
      messages.add(
          switch (tag) {
            case RAFT -> new PeerMessage.Protocol(group, RaftCodec.decode(in));
            case MULTI_PAXOS -> new PeerMessage.Protocol(group, MultiPaxosCodec.decode(in));
            case REGISTER ->
                new PeerMessage.Register(group, in.payload(), PaxosCodec.decodeMessage(in));
            case FORWARD ->
                new PeerMessage.Forward(group, in.u64(), ContentCodec.decodeCommands(in));
            case MARKS -> {
              requireNoGroup(group);
              yield new PeerMessage.Marks(Mark.decodeAll(in));
            }
            case FORWARD_REFUSED -> forwardRefused(group, in);
            case SNAPSHOT_REQUEST ->
                new PeerMessage.SnapshotRequest(group, in.u64(), in.u64(), in.u64());
            case SNAPSHOT_BLOCK ->
                new PeerMessage.SnapshotBlock(group, in.u64(), in.u64(), in.payload());
            case SNAPSHOT_BLOCK_WITH_EPOCH ->
                new PeerMessage.SnapshotBlock(
                    group, in.u64(), in.u64(), in.payload(), Optional.of(epoch(in)));
            case SNAPSHOT_UNAVAILABLE -> new PeerMessage.SnapshotUnavailable(group, in.u64());
            case CHANGE_QUESTION -> changeQuestion(group, in);
            case CHANGE_OBJECTION ->
                new PeerMessage.ChangeCheckResponse(group, in.u64(), objection(in.u8()));
            case WAITING -> new PeerMessage.WakeRequest(group);
            case ALIVE -> {
              requireNoGroup(group);
              yield new PeerMessage.NodeHeartbeat();
            }
            case VERSION -> {
              requireNoGroup(group);
              yield new PeerMessage.Version(in.u8(), in.flag());
            }
            case VERSION_REPORT -> {
              requireNoGroup(group);
              yield new PeerMessage.VersionReport(
                  StoredVersion.decodeVersion(in),
                  StoredVersion.decodeVersion(in),
                  StoredVersion.decodeVersion(in),
                  StoredVersion.decode(in),
                  in.flag());
            }
            case INCARNATIONS -> {
              requireNoGroup(group);
              yield new PeerMessage.Incarnations(numbers(in));
            }
            case ADDRESSES -> {
              requireNoGroup(group);
              yield new PeerMessage.Addresses(addresses(in));
            }
            case FITNESS -> {
              requireNoGroup(group);
              yield fitness(in);
            }
            case STATE_SUM -> new PeerMessage.StateChecksum(group, in.u64(), numbers(in));
            case STATE_SUM_WITH_BASIS ->
                new PeerMessage.StateChecksum(
                    group, in.u64(), numbers(in), ChecksumScope.decode(in));
            case INVENTORY_REQUEST -> {
              requireNoGroup(group);
              yield new PeerMessage.InventoryRequest(in.u64());
            }
            case INVENTORY -> {
              requireNoGroup(group);
              yield new PeerMessage.InventoryResponse(in.u64(), InventoryCodec.decode(in));
            }
            case ANCESTRY -> {
              requireNoGroup(group);
              yield new PeerMessage.AncestryReport(Ancestry.decode(in));
            }
            case MEND_QUESTION -> {
              requireNoGroup(group);
              yield new PeerMessage.DiskRebuildRequest(in.u64());
            }
            case MEND_ANSWER -> {
              requireNoGroup(group);
              yield mendAnswer(in);
            }
            case NOTICE -> new PeerMessage.Notice(group, in.payload());
            case STATE_PART_REQUEST ->
                new PeerMessage.StatePartRequest(group, in.u64(), in.payload());
            case STATE_PART -> new PeerMessage.StatePart(group, in.u64(), in.u64(), in.payload());
            case COPY_CHECK_REQUEST ->
                new PeerMessage.CopyCheckRequest(group, in.u64(), in.u64(), depth(in.u8()));
            case COPY_CHECK_RESPONSE ->
                new PeerMessage.CopyCheckResponse(group, in.u64(), in.flag());
            case CHANGE_HELD -> {
              boolean isDamaged = in.flag();
              yield new PeerMessage.ChangeHeld(
                  group, ContentCodec.decodeConfiguration(in), isDamaged);
            }
            case FORCED_REMOVAL -> new PeerMessage.ForcedRemoval(group, new NodeId(in.u64()));
            case REJOIN_REQUEST -> new PeerMessage.RejoinRequest(group, in.u64());
            case NOT_MEMBER ->
                new PeerMessage.NotMember(group, in.u64(), RecordCodec.decodeForgotten(in));
            case REJOIN_ANSWER ->
                new PeerMessage.RejoinResponse(group, in.u64(), in.u64(), objection(in.u8()));
            default -> throw new MalformedException("unknown peer message " + tag);
          });
    }
    in.expectEnd();
    return messages;
  }

  private static PeerMessage.ChangeCheckRequest changeQuestion(
      long group, Decoder<MalformedException> in) {
    long number = in.u64();
    long basis = in.u64();
    boolean strict = in.flag();
    Configuration target = ContentCodec.decodeConfiguration(in);
    if (target.isJoint()) {
      throw new MalformedException("a change to a joint configuration: " + target);
    }
    return new PeerMessage.ChangeCheckRequest(group, number, target, basis, strict);
  }

  private static void requireNoGroup(long group) {
    if (group != NO_GROUP) {
      throw new MalformedException("a message without a group contains group " + group);
    }
  }

  private static PeerMessage.NodeHealth fitness(Decoder<MalformedException> in) {
    int priority = in.u8();
    if (priority > PeerMessage.NodeHealth.MAX_PRIORITY) {
      throw new MalformedException("a priority of " + priority);
    }
    int room = in.u8();
    return new PeerMessage.NodeHealth(
        priority,
        Arrays.stream(LogSpace.values())
            .filter(each -> number(each) == room)
            .findFirst()
            .orElseThrow(() -> new MalformedException("unknown log space " + room)));
  }

  private static int number(LogSpace room) {
    return switch (room) {
      case COMMANDS -> 0;
      case ENTRIES -> 1;
      case VOTES -> 2;
    };
  }

  private static PeerMessage.DiskRebuildResponse mendAnswer(Decoder<MalformedException> in) {
    long number = in.u64();
    boolean mending = in.flag();
    boolean registers = in.flag();
    int count = in.count(41);
    List<PeerMessage.ReplicaSummary> standings = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      long group = in.u64();
      EngineName engine = engine(in.u8());
      Engine.Epoch epoch = epoch(in);
      long lastIndex = in.u64();
      Optional<NodeId> leader = Optional.of(in.u64()).filter(id -> id != 0).map(NodeId::new);
      standings.add(
          new PeerMessage.ReplicaSummary(
              group, engine, epoch, lastIndex, leader, ContentCodec.decodeConfiguration(in)));
    }
    return new PeerMessage.DiskRebuildResponse(
        number, mending, registers, standings, numbers(in), Sorted.decode(in));
  }

  /// Uses the tags of the engines' messages.
  static int tag(EngineName engine) {
    return switch (engine) {
      case RAFT -> RAFT;
      case MULTI_PAXOS -> MULTI_PAXOS;
    };
  }

  static EngineName engine(int tag) {
    return switch (tag) {
      case RAFT -> EngineName.RAFT;
      case MULTI_PAXOS -> EngineName.MULTI_PAXOS;
      default -> throw new MalformedException("unknown engine " + tag);
    };
  }

  private static Map<NodeId, Long> numbers(Decoder<MalformedException> in) {
    return Sorted.decode(in, NodeId::new, in::u64);
  }

  private static Map<NodeId, List<HostPort>> addresses(Decoder<MalformedException> in) {
    return Sorted.decode(in, NodeId::new, () -> RecordCodec.decodeAddresses(in));
  }

  private static int number(Depth depth) {
    return switch (depth) {
      case KNOWN -> 0;
      case READ_LATELY -> 1;
      case READ_NOW -> 2;
    };
  }

  private static Depth depth(int number) {
    return Arrays.stream(Depth.values())
        .filter(depth -> number(depth) == number)
        .findFirst()
        .orElseThrow(() -> new MalformedException("unknown depth of a check " + number));
  }

  private static int number(Reason objection) {
    return switch (objection) {
      case NOT_LEADER -> 1;
      case TRANSFER_UNDER_WAY -> 2;
      case NO_COMMIT_IN_TERM -> 3;
      case CHANGE_UNDER_WAY -> 4;
      case MEMBERS_CHANGED -> 5;
      case NO_VOTER -> 6;
      case LEARNER_BEHIND -> 7;
      case QUORUM_AT_RISK -> 8;
      case INVALID_QUORUMS -> 9;
    };
  }

  private static Optional<Reason> objection(int number) {
    if (number == NO_OBJECTION) {
      return Optional.empty();
    }
    return Optional.of(
        Arrays.stream(Reason.values())
            .filter(reason -> number(reason) == number)
            .findFirst()
            .orElseThrow(() -> new MalformedException("unknown objection " + number)));
  }

  private static PeerMessage forwardRefused(long group, Decoder<MalformedException> in) {
    boolean logIsFull = in.flag();
    int count = in.count(16);
    List<RequestId> ids = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      ids.add(new RequestId(in.u64(), in.u64()));
    }
    return new PeerMessage.ForwardRefused(group, ids, logIsFull);
  }
}
