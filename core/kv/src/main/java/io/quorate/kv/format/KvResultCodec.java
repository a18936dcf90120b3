package io.quorate.kv.format;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.Conflict;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.tree.TreeCodec;
import java.util.ArrayList;
import java.util.List;

/// Encodes the results of commands, which sessions keep for clients that retry.
///
/// ```
/// result   = version (1), kind, body
/// error    = number
/// compact  = revision
/// put      = revision, count of previous versions (0 or 1), each a key-value
/// delete   = revision, deleted, count, key-values
/// range    = revision, more, count of all, count, key-values
/// txn      = revision, succeeded, count, responses: each a kind and its body
/// commit   = revision
/// prepare  = revision
/// finish   = revision, was prepared
/// grant    = revision
/// revoke   = revision
/// takeover = revision, number
/// attach, change, unused: see [TreeCodec]
/// locked   = count, names of transactions
/// changed  = key, range end
/// key-value = key, value, create revision, mod revision, version, lease
/// ```
///
/// Kinds, flags and errors are single bytes, numbers are unsigned varints, keys, values and ids are
/// preceded by their length. The numbers of errors are part of the format.
public final class KvResultCodec {
  private static final int VERSION = 1;

  private static final int ERROR = 1;
  private static final int COMPACT = 2;
  private static final int PUT = 3;
  private static final int DELETE_RANGE = 4;
  private static final int RANGE = 5;
  private static final int TXN = 6;
  private static final int COMMIT = 7;
  private static final int PREPARE = 8;
  private static final int FINISH = 9;
  private static final int LOCKED = 10;
  private static final int CHANGED = 11;
  private static final int LEASE_GRANT = 12;
  private static final int LEASE_REVOKE = 13;
  private static final int LEASE_TAKEOVER = 14;
  private static final int TREE_ATTACH = 15;
  private static final int TREE_CHANGE = 16;
  private static final int TREE_UNUSED = 17;

  private static final List<KvError> ERRORS = List.of(KvError.values());

  private KvResultCodec() {}

  /// The number of bytes that [#encode] writes. This may be more than an array can hold.
  public static long length(KvResult result) {
    return 1 + size(result);
  }

  /// @throws ArithmeticException if the encoding would exceed 2 GiB
  public static Bytes encode(KvResult result) {
    Encoder out = Encoder.ofLength(Math.toIntExact(length(result)));
    out.u8(VERSION);
    write(result, out);
    return out.toBytes();
  }

  /// Decodes a result. Its keys and values share the array of `encoded`.
  ///
  /// @throws IllegalArgumentException if `encoded` is not what [#encode] wrote
  public static KvResult decode(Bytes encoded) {
    Decoder<IllegalArgumentException> in = Decoder.of(encoded, IllegalArgumentException::new);
    int version = in.u8();
    if (version != VERSION) {
      throw in.malformed("unknown result version %d".formatted(version));
    }
    KvResult result = read(in, 1);
    in.expectEnd();
    return result;
  }

  // Sizes

  private static long size(KvResult result) {
    return 1
        + switch (result) {
          case KvError _ -> 1;
          case KvResponse.Compact(long revision) -> Encoder.varintSize(revision);
          case KvResponse.Put(long revision, var previous) ->
              Encoder.varintSize(revision) + size(previous);
          case KvResponse.DeleteRange(long revision, long deleted, var previous) ->
              Encoder.varintSize(revision) + Encoder.varintSize(deleted) + size(previous);
          case KvResponse.Range(long revision, var kvs, _, long count) ->
              Encoder.varintSize(revision) + 1L + Encoder.varintSize(count) + size(kvs);
          case KvResponse.Txn(long revision, _, var responses) ->
              Encoder.varintSize(revision)
                  + 1L
                  + Encoder.varintSize(responses.size())
                  + responses.stream().mapToLong(KvResultCodec::size).sum();
          case KvResponse.Commit(long revision) -> Encoder.varintSize(revision);
          case KvResponse.Prepare(long revision) -> Encoder.varintSize(revision);
          case KvResponse.Finish(long revision, _) -> Encoder.varintSize(revision) + 1L;
          case KvResponse.GrantLease(long revision) -> Encoder.varintSize(revision);
          case KvResponse.RevokeLease(long revision) -> Encoder.varintSize(revision);
          case KvResponse.TakeOverLeases(long revision, long takeover) ->
              (long) Encoder.varintSize(revision) + Encoder.varintSize(takeover);
          case KvResponse.AttachTreeSession(long revision, long attachment) ->
              (long) Encoder.varintSize(revision) + Encoder.varintSize(attachment);
          case KvResponse.ChangeTree change -> TreeCodec.size(change);
          case KvResponse.DeleteUnusedNodes(long revision) -> Encoder.varintSize(revision);
          case Conflict.Locked(var holders) ->
              Encoder.varintSize(holders.size())
                  + holders.stream().mapToLong(Encoder::bytesSize).sum();
          case Conflict.Changed(var key, var rangeEnd) ->
              (long) Encoder.bytesSize(key) + Encoder.bytesSize(rangeEnd);
        };
  }

  private static long size(List<KeyValue> kvs) {
    long size = Encoder.varintSize(kvs.size());
    for (KeyValue kv : kvs) {
      size +=
          Encoder.bytesSize(kv.key())
              + Encoder.bytesSize(kv.value())
              + Encoder.varintSize(kv.createRevision())
              + Encoder.varintSize(kv.modRevision())
              + Encoder.varintSize(kv.version())
              + Encoder.varintSize(kv.lease());
    }
    return size;
  }

  // Writing

  private static void write(KvResult result, Encoder out) {
    switch (result) {
      case KvError error -> out.u8(ERROR).u8(ERRORS.indexOf(error));
      case KvResponse.Compact(long revision) -> out.u8(COMPACT).varint(revision);
      case KvResponse.Put(long revision, var previous) -> {
        out.u8(PUT).varint(revision);
        write(previous, out);
      }
      case KvResponse.DeleteRange(long revision, long deleted, var previous) -> {
        out.u8(DELETE_RANGE).varint(revision).varint(deleted);
        write(previous, out);
      }
      case KvResponse.Range(long revision, var kvs, boolean more, long count) -> {
        out.u8(RANGE).varint(revision).flag(more).varint(count);
        write(kvs, out);
      }
      case KvResponse.Txn(long revision, boolean succeeded, var responses) -> {
        out.u8(TXN).varint(revision).flag(succeeded).varint(responses.size());
        responses.forEach(response -> write(response, out));
      }
      case KvResponse.Commit(long revision) -> out.u8(COMMIT).varint(revision);
      case KvResponse.Prepare(long revision) -> out.u8(PREPARE).varint(revision);
      case KvResponse.Finish(long revision, boolean wasPrepared) ->
          out.u8(FINISH).varint(revision).flag(wasPrepared);
      case KvResponse.GrantLease(long revision) -> out.u8(LEASE_GRANT).varint(revision);
      case KvResponse.RevokeLease(long revision) -> out.u8(LEASE_REVOKE).varint(revision);
      case KvResponse.TakeOverLeases(long revision, long takeover) ->
          out.u8(LEASE_TAKEOVER).varint(revision).varint(takeover);
      case KvResponse.AttachTreeSession(long revision, long attachment) ->
          out.u8(TREE_ATTACH).varint(revision).varint(attachment);
      case KvResponse.ChangeTree change -> {
        out.u8(TREE_CHANGE);
        TreeCodec.write(change, out);
      }
      case KvResponse.DeleteUnusedNodes(long revision) -> out.u8(TREE_UNUSED).varint(revision);
      case Conflict.Locked(var holders) -> {
        out.u8(LOCKED).varint(holders.size());
        holders.forEach(out::bytes);
      }
      case Conflict.Changed(var key, var rangeEnd) -> out.u8(CHANGED).bytes(key).bytes(rangeEnd);
    }
  }

  static void write(List<KeyValue> kvs, Encoder out) {
    out.varint(kvs.size());
    for (KeyValue kv : kvs) {
      writeKeyValue(kv, out);
    }
  }

  public static void writeKeyValue(KeyValue kv, Encoder out) {
    out.bytes(kv.key())
        .bytes(kv.value())
        .varint(kv.createRevision())
        .varint(kv.modRevision())
        .varint(kv.version())
        .varint(kv.lease());
  }

  // Reading

  private static KvResult read(Decoder<IllegalArgumentException> in, int depth) {
    int kind = in.u8();
    return switch (kind) {
      case ERROR -> readError(in);
      case COMPACT -> new KvResponse.Compact(in.varint());
      case PUT -> readPut(in);
      case DELETE_RANGE -> new KvResponse.DeleteRange(in.varint(), in.varint(), readKeyValues(in));
      case RANGE -> readRange(in);
      case TXN -> readTxn(in, depth);
      case COMMIT -> new KvResponse.Commit(in.varint());
      case PREPARE -> new KvResponse.Prepare(in.varint());
      case FINISH -> new KvResponse.Finish(in.varint(), in.flag());
      case LEASE_GRANT -> new KvResponse.GrantLease(in.varint());
      case LEASE_REVOKE -> new KvResponse.RevokeLease(in.varint());
      case LEASE_TAKEOVER -> new KvResponse.TakeOverLeases(in.varint(), in.varint());
      case TREE_ATTACH -> new KvResponse.AttachTreeSession(in.varint(), in.varint());
      case TREE_CHANGE -> TreeCodec.readAnswers(in);
      case TREE_UNUSED -> new KvResponse.DeleteUnusedNodes(in.varint());
      case LOCKED -> readLocked(in);
      case CHANGED -> new Conflict.Changed(in.bytes(), in.bytes());
      default -> throw in.malformed("unknown kind of result %d".formatted(kind));
    };
  }

  private static KvError readError(Decoder<IllegalArgumentException> in) {
    int number = in.u8();
    if (number >= ERRORS.size()) {
      throw in.malformed("unknown error %d".formatted(number));
    }
    return ERRORS.get(number);
  }

  private static KvResponse.Put readPut(Decoder<IllegalArgumentException> in) {
    long revision = in.varint();
    List<KeyValue> previous = readKeyValues(in);
    if (previous.size() > 1) {
      throw in.malformed("%d previous versions".formatted(previous.size()));
    }
    return new KvResponse.Put(revision, previous);
  }

  private static KvResponse.Range readRange(Decoder<IllegalArgumentException> in) {
    long revision = in.varint();
    boolean more = in.flag();
    long count = in.varint();
    return new KvResponse.Range(revision, readKeyValues(in), more, count);
  }

  private static KvResponse.Txn readTxn(Decoder<IllegalArgumentException> in, int depth) {
    if (depth > KvCodec.DEPTH_MAX) {
      throw in.malformed("txns nested more than %d deep".formatted(KvCodec.DEPTH_MAX));
    }
    long revision = in.varint();
    boolean succeeded = in.flag();
    int count = in.varintCount();
    List<KvResponse.OfOperation> responses = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      if (!(read(in, depth + 1) instanceof KvResponse.OfOperation response)) {
        throw in.malformed("not the answer to an operation of a txn");
      }
      responses.add(response);
    }
    return new KvResponse.Txn(revision, succeeded, responses);
  }

  private static Conflict.Locked readLocked(Decoder<IllegalArgumentException> in) {
    int count = in.varintCount();
    List<Bytes> holders = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      holders.add(in.bytes());
    }
    return new Conflict.Locked(holders);
  }

  static <E extends Exception> List<KeyValue> readKeyValues(Decoder<E> in) throws E {
    int count = in.varintCount();
    List<KeyValue> kvs = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      kvs.add(readKeyValue(in));
    }
    return kvs;
  }

  public static <E extends Exception> KeyValue readKeyValue(Decoder<E> in) throws E {
    return new KeyValue(in.bytes(), in.bytes(), in.varint(), in.varint(), in.varint(), in.varint());
  }
}
