package io.quorate.runtime;

import static org.apiguardian.api.API.Status.INTERNAL;
import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosMessage;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.multipaxos.MultiPaxosState;
import io.quorate.protocol.multipaxos.MultiPaxosWrite;
import io.quorate.protocol.multipaxos.Quorums;
import io.quorate.protocol.raft.RaftMessage;
import io.quorate.protocol.raft.RaftState;
import io.quorate.protocol.raft.RaftWrite;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.wal.LogRecord;
import java.util.List;
import org.apiguardian.api.API;

/// The protocol that orders a group's log. It is the same on all nodes and never changes. Messages
/// of another protocol are ignored.
@API(status = STABLE)
public sealed interface EngineKind {
  /// The engine of this name with its default settings.
  static EngineKind of(EngineName name) {
    return switch (name) {
      case RAFT -> new Raft();
      case MULTI_PAXOS -> new MultiPaxos();
    };
  }

  EngineName name();

  /// An engine with an empty log, for a node that may have forgotten one.
  ///
  /// @param founders [Configuration#UNKNOWN] if the node joins the group
  @API(status = INTERNAL)
  Engine rejoin(NodeId self, EngineOptions options, Configuration founders, ForgottenLog forgotten);

  /// The record with which a new group's log begins.
  @API(status = INTERNAL)
  LogRecord founding(RecordCodec codec, long group, Configuration founders);

  /// The log of a node that has lost its votes and promises in a group, and has fetched this
  /// snapshot since. It continues after the snapshot, and the node gives no vote or promise of an
  /// epoch up to `highest` that could contradict a lost one.
  @API(status = INTERNAL)
  List<LogRecord> rebuilt(
      RecordCodec codec, long group, NodeId self, Engine.Epoch highest, SnapshotHead snapshot);

  /// Whether this is a message of this protocol.
  @API(status = INTERNAL)
  boolean speaks(Message message);

  record Raft() implements EngineKind {
    @Override
    public EngineName name() {
      return EngineName.RAFT;
    }

    @API(status = INTERNAL)
    @Override
    public Engine rejoin(
        NodeId self, EngineOptions options, Configuration founders, ForgottenLog forgotten) {
      return new io.quorate.protocol.raft.Raft(
          self, options, RaftState.initial(founders), 0, forgotten);
    }

    @API(status = INTERNAL)
    @Override
    public LogRecord founding(RecordCodec codec, long group, Configuration founders) {
      return codec.encodeBase(group, new SnapshotHead(0, 0, founders));
    }

    @API(status = INTERNAL)
    @Override
    public List<LogRecord> rebuilt(
        RecordCodec codec, long group, NodeId self, Engine.Epoch highest, SnapshotHead snapshot) {
      return codec.encode(group, RaftWrite.rebuilt(self, highest.number(), snapshot));
    }

    @API(status = INTERNAL)
    @Override
    public boolean speaks(Message message) {
      return message instanceof RaftMessage;
    }

    @Override
    public String toString() {
      return name().word();
    }
  }

  /// @param quorums the same on all nodes
  record MultiPaxos(Quorums quorums) implements EngineKind {
    /// With majorities.
    public MultiPaxos() {
      this(Quorums.MAJORITIES);
    }

    @Override
    public EngineName name() {
      return EngineName.MULTI_PAXOS;
    }

    @API(status = INTERNAL)
    @Override
    public Engine rejoin(
        NodeId self, EngineOptions options, Configuration founders, ForgottenLog forgotten) {
      return engine(self, options, MultiPaxosState.initial(founders), forgotten);
    }

    @API(status = INTERNAL)
    @Override
    public LogRecord founding(RecordCodec codec, long group, Configuration founders) {
      return codec.encode(
          group, new MultiPaxosRecord.LogStarted(new SnapshotHead(0, 0, founders), false));
    }

    @API(status = INTERNAL)
    public Engine engine(
        NodeId self, EngineOptions options, MultiPaxosState state, ForgottenLog forgotten) {
      return new io.quorate.protocol.multipaxos.MultiPaxos(
          self, options, quorums, state, forgotten);
    }

    @API(status = INTERNAL)
    @Override
    public List<LogRecord> rebuilt(
        RecordCodec codec, long group, NodeId self, Engine.Epoch highest, SnapshotHead snapshot) {
      Ballot ballot = new Ballot(highest.number(), highest.owner());
      return codec.encode(group, MultiPaxosWrite.rebuilt(ballot, snapshot));
    }

    @API(status = INTERNAL)
    @Override
    public boolean speaks(Message message) {
      return message instanceof MultiPaxosMessage;
    }

    @Override
    public String toString() {
      return quorums.equals(Quorums.MAJORITIES) ? name().word() : name().word() + " " + quorums;
    }
  }
}
