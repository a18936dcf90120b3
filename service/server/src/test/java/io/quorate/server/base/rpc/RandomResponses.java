package io.quorate.server.base.rpc;

import com.google.protobuf.Message;
import io.quorate.api.etcd.ResponseHeader;
import io.quorate.api.session.ExecuteResponse;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;
import io.quorate.kv.state.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;

/// Responses of all kinds and sizes from one store, each with the conversion to its message.
public final class RandomResponses {
  private static final int KEYS = 6000;
  private static final ResponseHeader HEADER = ResponseHeader.newBuilder().setClusterId(7).build();

  /// A response, and how a service converts it.
  public record Sample(KvResponse response, Function<KvResponse, Message> message) {
    public Message whole() {
      return message.apply(response);
    }
  }

  private final SplittableRandom random = new SplittableRandom(1);
  private final KvStore store = new KvStore();

  public RandomResponses() {
    for (int key = 0; key < KEYS; key++) {
      var _ = store.apply(put(key));
    }
  }

  private static Bytes key(int number) {
    return Bytes.utf8("key%05d".formatted(number));
  }

  private Command.Put put(int key) {
    byte[] value = new byte[random.nextInt(3000) == 0 ? 200_000 : random.nextInt(3) * 70];
    random.nextBytes(value);
    return new Command.Put(key(key), Bytes.wrap(value), 0, true, false, false);
  }

  private KvOperation.Range range() {
    int first = random.nextInt(KEYS / 2);
    return new KvOperation.Range(
        key(first),
        key(first + (random.nextBoolean() ? KEYS : random.nextInt(20))),
        random.nextInt(3) == 0 ? random.nextInt(KEYS) : 0,
        random.nextInt(3) == 0 ? KEYS : 0,
        SortOrder.values()[random.nextInt(3)],
        random.nextBoolean() ? SortTarget.KEY : SortTarget.MOD,
        false,
        random.nextInt(4) == 0,
        random.nextInt(10) == 0,
        0,
        0,
        0,
        0);
  }

  private Command.DeleteRange deletion() {
    int first = random.nextInt(KEYS);
    return new Command.DeleteRange(key(first), key(first + random.nextInt(100)), true);
  }

  private Command.Txn txn(int depth) {
    List<KvOperation> ops = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      ops.add(
          switch (random.nextInt(depth < 3 ? 5 : 4)) {
            case 0 -> put(random.nextInt(KEYS));
            case 1 -> deletion();
            case 2, 3 -> range();
            default -> txn(depth + 1);
          });
    }
    return new Command.Txn(List.of(), ops, List.of());
  }

  public KvResponse.Range nextRange() {
    return (KvResponse.Range) store.view().range(range());
  }

  public Sample next() {
    return switch (random.nextInt(6)) {
      case 0 ->
          written(
              put(random.nextInt(KEYS)), put -> ResponseMapper.put(HEADER, (KvResponse.Put) put));
      case 1 ->
          written(
              deletion(),
              deleted -> ResponseMapper.deleteRange(HEADER, (KvResponse.DeleteRange) deleted));
      case 2 ->
          new Sample(nextRange(), range -> ResponseMapper.range(HEADER, (KvResponse.Range) range));
      case 3 ->
          written(
              txn(0),
              txn ->
                  ExecuteResponse.newBuilder()
                      .setHeader(HEADER)
                      .setResult(ResponseMapper.operation((KvResponse.Txn) txn))
                      .build());
      default -> written(txn(0), txn -> ResponseMapper.txn(HEADER, (KvResponse.Txn) txn));
    };
  }

  private Sample written(Command command, Function<KvResponse, Message> message) {
    return new Sample((KvResponse) store.apply(command), message);
  }
}
