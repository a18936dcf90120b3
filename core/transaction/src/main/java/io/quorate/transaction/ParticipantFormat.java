package io.quorate.transaction;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.format.KvCodec;
import io.quorate.runtime.Outcome;
import java.util.ArrayList;
import java.util.List;

/// The messages between a [RemoteParticipant] and a [ParticipantServer]. A request is its kind and
/// its arguments. A response is an outcome with a list of items. The order of the constants of
/// [Kind], [Outcome.Reason] and [Outcome.Doubt] is part of the format.
final class ParticipantFormat {
  enum Kind {
    SUBMIT,
    SUBMIT_IDEMPOTENT,
    HAS_REACHED,
    VALIDATE,
    LIST_PREPARED,
    READ_RANGES,
    READ_AGAIN,
    RESERVE,
    END_RESERVATION,
    AWAIT_READS,
    REPLACE_HISTORY
  }

  private static final List<Kind> KINDS = List.of(Kind.values());
  private static final List<Outcome.Reason> REASONS = List.of(Outcome.Reason.values());
  private static final List<Outcome.Doubt> DOUBTS = List.of(Outcome.Doubt.values());
  private static final int DONE = 0;
  private static final int REFUSED = 1;
  private static final int UNKNOWN = 2;

  private ParticipantFormat() {}

  static Encoder request(Kind kind) {
    return new Encoder().u8(KINDS.indexOf(kind));
  }

  static Kind readKind(Decoder<IllegalArgumentException> in) {
    return KINDS.get(in.u8());
  }

  /// Only the keys of the writes are kept: reads and reservations do not need their values.
  static Bytes encodePart(TransactionPart part) {
    List<KvOperation.Write> keys =
        part.writes().stream()
            .<KvOperation.Write>map(write ->
                write instanceof Command.Put ? new Command.DeleteRange(write.key()) : write)
            .toList();
    return KvCodec.encode(new Command.Commit(new TransactionPart(part.readSet(), keys)));
  }

  static TransactionPart decodePart(Bytes encoded) {
    return ((Command.Commit) KvCodec.decode(encoded)).part();
  }

  static Bytes encodeOperations(List<? extends KvOperation> operations) {
    return KvCodec.encode(
        new Command.Txn(List.of(), List.<KvOperation>copyOf(operations), List.of()));
  }

  static List<KvOperation> decodeOperations(Bytes encoded) {
    return ((Command.Txn) KvCodec.decode(encoded)).success();
  }

  static Bytes encodeResponse(Outcome<List<Bytes>> outcome) {
    Encoder out = new Encoder();
    switch (outcome) {
      case Outcome.Done(var items, var index) -> {
        out.u8(DONE).u64(index);
        items.forEach(out::bytes);
      }
      case Outcome.Refused(var reason) -> out.u8(REFUSED).u8(REASONS.indexOf(reason));
      case Outcome.Unknown(var doubt) -> out.u8(UNKNOWN).u8(DOUBTS.indexOf(doubt));
    }
    return out.toBytes();
  }

  static Outcome<List<Bytes>> decodeResponse(Bytes response) {
    Decoder<IllegalArgumentException> in = Decoder.of(response, IllegalArgumentException::new);
    return switch (in.u8()) {
      case DONE -> {
        long index = in.u64();
        List<Bytes> items = new ArrayList<>();
        while (!in.atEnd()) {
          items.add(in.bytes());
        }
        yield new Outcome.Done<>(items, index);
      }
      case REFUSED -> new Outcome.Refused<>(REASONS.get(in.u8()));
      case UNKNOWN -> new Outcome.Unknown<>(DOUBTS.get(in.u8()));
      default -> throw in.malformed("unknown kind of outcome");
    };
  }
}
