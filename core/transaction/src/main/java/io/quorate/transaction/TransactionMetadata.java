package io.quorate.transaction;

import static org.apiguardian.api.API.Status.INTERNAL;
import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.commit.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;

/// What a keyspace stores with a prepared transaction, for recovery and operators. Also encodes the
/// transaction's id, by which the keyspace identifies it.
///
/// @param begunMillis when it began, by its coordinator's clock; shown to operators
/// @param participants the names of all its keyspaces
/// @param protocol how it is decided
@API(status = STABLE)
public record TransactionMetadata(long begunMillis, List<String> participants, Protocol protocol) {
  private static final int VERSION = 2;

  public TransactionMetadata {
    participants = List.copyOf(participants);
  }

  @API(status = INTERNAL)
  public Bytes encode() {
    Encoder out = new Encoder();
    out.u8(VERSION).flag(protocol == Protocol.TWO_PHASE).u64(begunMillis).u16(participants.size());
    for (String participant : participants) {
      out.text(participant);
    }
    return out.toBytes();
  }

  /// As [#decode], or empty if a later version has written it.
  static Optional<TransactionMetadata> read(Bytes encoded) {
    try {
      return Optional.of(decode(encoded));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// @throws IllegalArgumentException if it is not what [#encode] wrote
  @API(status = INTERNAL)
  public static TransactionMetadata decode(Bytes encoded) {
    Decoder<IllegalArgumentException> in = Decoder.of(encoded, IllegalArgumentException::new);
    int version = in.u8();
    if (version != VERSION) {
      throw new IllegalArgumentException("transaction metadata in format " + version);
    }
    Protocol protocol = in.u8() != 0 ? Protocol.TWO_PHASE : Protocol.DECISION_LOG;
    long begunMillis = in.u64();
    List<String> participants = new ArrayList<>();
    for (int count = in.u16(); count > 0; count--) {
      participants.add(in.text());
    }
    return new TransactionMetadata(begunMillis, participants, protocol);
  }

  static Bytes encodeId(TransactionId id) {
    Encoder out = Encoder.ofLength(3 * Long.BYTES);
    DecisionFormat.write(id, out);
    return out.toBytes();
  }

  static TransactionId decodeId(Bytes name) {
    return DecisionFormat.readId(Decoder.of(name, IllegalArgumentException::new));
  }
}
