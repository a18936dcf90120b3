package io.quorate.transaction;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand;
import java.io.IOException;

/// A command to [DecisionLogMachine]. Encoded as a version, a kind, and its fields, big-endian.
sealed interface DecisionCommand {
  /// A command to the [io.quorate.protocol.commit.decisionlog.DecisionLog].
  record Plain(DecisionLogCommand command) implements DecisionCommand {}

  /// An operator aborts a transaction, unless it is committed. The reason is kept.
  record Resolve(TransactionId transaction, String reason, long wallMillis)
      implements DecisionCommand {}

  int VERSION = 1;

  int TAKE_EPOCH = 1;
  int FENCE = 2;
  int DECIDE_COMMIT = 3;
  int DECIDE_ABORT = 4;
  int FORGET = 5;
  int PRUNE = 6;
  int RESOLVE = 7;

  static Bytes encode(DecisionLogCommand command) {
    return new Plain(command).encode();
  }

  default Bytes encode() {
    Encoder out = new Encoder();
    out.u8(VERSION);
    switch (this) {
      case Plain(DecisionLogCommand.TakeEpoch(var owner, var last)) ->
          writeOf(owner, TAKE_EPOCH, last, out);
      case Plain(DecisionLogCommand.Fence(var owner, var epoch)) ->
          writeOf(owner, FENCE, epoch, out);
      case Plain(DecisionLogCommand.Decide(var id, var outcome, var participants)) -> {
        out.u8(outcome == CommitOutcome.COMMITTED ? DECIDE_COMMIT : DECIDE_ABORT);
        DecisionFormat.write(id, out);
        DecisionFormat.write(participants, out);
      }
      case Plain(DecisionLogCommand.Complete(var id)) -> {
        out.u8(FORGET);
        DecisionFormat.write(id, out);
      }
      case Plain(DecisionLogCommand.Prune(var owner, var epoch)) ->
          writeOf(owner, PRUNE, epoch, out);
      case Resolve(var id, var reason, var wallMillis) -> {
        out.u8(RESOLVE);
        DecisionFormat.write(id, out);
        out.text(reason).u64(wallMillis);
      }
    }
    return out.toBytes();
  }

  private static void writeOf(NodeId owner, int kind, long number, Encoder out) {
    out.u8(kind).u64(owner.value()).u64(number);
  }

  /// @throws IOException if these bytes are no command
  static DecisionCommand decode(Bytes encoded) throws IOException {
    Decoder<IOException> in = Decoder.of(encoded, IOException::new);
    DecisionFormat.require(VERSION, in);
    int kind = in.u8();
    return switch (kind) {
      case TAKE_EPOCH ->
          new Plain(new DecisionLogCommand.TakeEpoch(new NodeId(in.u64()), in.u64()));
      case FENCE -> new Plain(new DecisionLogCommand.Fence(new NodeId(in.u64()), in.u64()));
      case DECIDE_COMMIT ->
          new Plain(
              new DecisionLogCommand.Decide(
                  DecisionFormat.readId(in),
                  CommitOutcome.COMMITTED,
                  DecisionFormat.readParticipants(in)));
      case DECIDE_ABORT ->
          new Plain(
              new DecisionLogCommand.Decide(
                  DecisionFormat.readId(in),
                  CommitOutcome.ABORTED,
                  DecisionFormat.readParticipants(in)));
      case FORGET -> new Plain(new DecisionLogCommand.Complete(DecisionFormat.readId(in)));
      case PRUNE -> new Plain(new DecisionLogCommand.Prune(new NodeId(in.u64()), in.u64()));
      case RESOLVE -> new Resolve(DecisionFormat.readId(in), in.text(), in.u64());
      default -> throw new IOException("unknown kind of command " + kind);
    };
  }
}
