package io.quorate.app.extreme;

import static io.quorate.app.extreme.Draws.joined;
import static io.quorate.app.extreme.Draws.repeated;
import static io.quorate.app.extreme.Encoding.text;

import io.quorate.app.extreme.Draws.Filling;
import io.quorate.zookeeper.wire.Operation;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;

/// Builds frames of ZooKeeper's protocol. A request is extreme in one of its fields.
record ZooKeeperShapes(Draws draws) {
  /// The default of `--zookeeper-jute-maxbuffer`, without the other fields of a request.
  private static final int LENGTH_MAX = 1_040_000;

  private static final int SET_WATCHES_LENGTH_MAX = 16_000_000;

  private static final byte[] END_OF_PARTS = joined(int32(-1), new byte[] {1}, int32(-1));

  private enum Field {
    PATH,
    DATA,
    ACL,
    PATHS,
    CHANGES,
    READS,
    SCHEME,
    FLAG,
    MODE,
    VERSION,
    LONG
  }

  private static List<Field> fields(Operation operation) {
    return switch (operation) {
      case CREATE, CREATE_2, CREATE_CONTAINER ->
          List.of(Field.PATH, Field.DATA, Field.ACL, Field.MODE);
      case CREATE_TTL -> List.of(Field.PATH, Field.DATA, Field.ACL, Field.MODE, Field.LONG);
      case DELETE, CHECK -> List.of(Field.PATH, Field.VERSION);
      case EXISTS, GET_DATA, GET_CHILDREN, GET_CHILDREN_2 -> List.of(Field.PATH, Field.FLAG);
      case SET_DATA -> List.of(Field.PATH, Field.DATA, Field.VERSION);
      case SET_ACL -> List.of(Field.PATH, Field.ACL, Field.VERSION);
      case GET_ACL, SYNC, GET_EPHEMERALS, GET_ALL_CHILDREN_NUMBER -> List.of(Field.PATH);
      case CHECK_WATCHES, REMOVE_WATCHES, ADD_WATCH -> List.of(Field.PATH, Field.MODE);
      case MULTI -> List.of(Field.CHANGES);
      case MULTI_READ -> List.of(Field.READS);
      case SET_WATCHES -> List.of(Field.LONG, Field.PATHS, Field.PATHS, Field.PATHS);
      case SET_WATCHES_2 ->
          List.of(Field.LONG, Field.PATHS, Field.PATHS, Field.PATHS, Field.PATHS, Field.PATHS);
      case AUTH -> List.of(Field.MODE, Field.SCHEME, Field.DATA);
      case SASL, RECONFIG, PING, WHO_AM_I, CLOSE_SESSION -> List.of(Field.DATA);
    };
  }

  ExtremeRequest any() {
    Operation operation =
        draws.oneIn(2)
            ? draws.oneOf(Operation.values())
            : draws.oneOf(
                Operation.MULTI, Operation.MULTI_READ, Operation.CREATE, Operation.SET_WATCHES_2);
    int length =
        Operation.setsWatches(operation.code()) && draws.oneIn(2)
            ? draws.oneOf(SET_WATCHES_LENGTH_MAX / 4, SET_WATCHES_LENGTH_MAX)
            : Math.min(draws.length(), LENGTH_MAX);
    if (draws.oneIn(6)) {
      return new ExtremeRequest(
          "many of " + operation,
          many(Math.min(length, 20_000), () -> frame(operation, record(operation))));
    }
    List<Field> fields = fields(operation);
    int extreme = draws.below(fields.size());
    while (fields.get(extreme).compareTo(Field.SCHEME) > 0) {
      extreme = draws.below(fields.size());
    }
    ByteArrayOutputStream record = new ByteArrayOutputStream();
    for (int i = 0; i < fields.size(); i++) {
      record.writeBytes(i == extreme ? extreme(fields.get(i), length) : ordinary(fields.get(i)));
    }
    return new ExtremeRequest(
        "%s in %s".formatted(fields.get(extreme), operation),
        frame(operation, record.toByteArray()));
  }

  /// Creates `/many`, and children with short names.
  ExtremeRequest manyChildren(int count) {
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    for (int i = -1; i < count; i++) {
      byte[] path = buffer(text(i < 0 ? "/many" : "/many/" + Integer.toString(i, 36)));
      frames.writeBytes(
          frame(
              Operation.CREATE, joined(path, buffer(new byte[0]), ordinary(Field.ACL), int32(0))));
    }
    return new ExtremeRequest(count + " children", frames.toByteArray());
  }

  /// A `multi` that lists the [children][#manyChildren] again and again.
  static ExtremeRequest repeatedList(int count) {
    byte[] header = joined(int32(Operation.GET_CHILDREN.code()), new byte[] {0}, int32(-1));
    byte[] part = joined(header, buffer(text("/many")), new byte[] {0});
    return new ExtremeRequest(
        count + " lists", frame(Operation.MULTI_READ, joined(repeated(part, count), END_OF_PARTS)));
  }

  private byte[] extreme(Field field, int length) {
    byte[] content = draws.oneOf(Filling.values()).of(length);
    return switch (field) {
      case PATH -> buffer(joined(text("/k"), content));
      case ACL ->
          draws.oneIn(3)
              ? joined(int32(1), acl("digest", joined(content, text(":a"))))
              : vector(
                  length,
                  draws.<Supplier<byte[]>>oneOf(
                      () -> acl("", new byte[0]),
                      () -> acl("auth", new byte[0]),
                      () -> acl("digest", joined(draws.name(), text(":a")))));
      case PATHS ->
          vector(
              length,
              draws.<Supplier<byte[]>>oneOf(
                  () -> buffer(new byte[0]), () -> buffer(text("/")), () -> ordinary(Field.PATH)));
      case CHANGES ->
          parts(
              draws.oneOf(
                  Operation.CREATE_2, Operation.SET_DATA, Operation.CHECK, Operation.DELETE),
              length);
      case READS -> parts(draws.oneOf(Operation.GET_DATA, Operation.GET_CHILDREN), length);
      default -> buffer(content);
    };
  }

  private byte[] ordinary(Field field) {
    return switch (field) {
      case PATH -> buffer(draws.oneIn(3) ? text("/") : joined(text("/"), draws.name()));
      case DATA -> buffer(joined(draws.name(), text(":a")));
      case ACL -> joined(int32(1), acl("world", text("anyone")));
      case PATHS -> int32(0);
      case CHANGES, READS -> END_OF_PARTS;
      case SCHEME -> buffer(text("digest"));
      case FLAG -> new byte[] {1};
      case MODE -> int32(draws.below(4));
      case VERSION -> int32(-1);
      case LONG -> ByteBuffer.allocate(Long.BYTES).putLong(draws.number()).array();
    };
  }

  private byte[] record(Operation operation) {
    return joined(fields(operation).stream().map(this::ordinary).toArray(byte[][]::new));
  }

  /// Parts of a `multi`. Either all are the same, which can succeed, or they differ.
  private byte[] parts(Operation operation, int length) {
    byte[] header = joined(int32(operation.code()), new byte[] {0}, int32(-1));
    byte[] first = joined(header, record(operation));
    return joined(
        draws.oneIn(2)
            ? repeated(first, length / first.length)
            : many(length, () -> joined(header, record(operation))),
        END_OF_PARTS);
  }

  private static byte[] many(int length, Supplier<byte[]> element) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    while (out.size() < length) {
      out.writeBytes(element.get());
    }
    return out.toByteArray();
  }

  private static byte[] vector(int length, Supplier<byte[]> element) {
    int[] count = {0};
    byte[] elements =
        many(
            length,
            () -> {
              count[0]++;
              return element.get();
            });
    return joined(int32(count[0]), elements);
  }

  private static byte[] acl(String scheme, byte[] id) {
    return joined(int32(31), buffer(text(scheme)), buffer(id));
  }

  private static byte[] frame(Operation operation, byte[] record) {
    return frame(1, operation, record);
  }

  static byte[] frame(int xid, Operation operation, byte[] record) {
    return buffer(joined(int32(xid), int32(operation.code()), record));
  }

  static byte[] buffer(byte[] bytes) {
    return joined(int32(bytes.length), bytes);
  }

  static byte[] int32(int value) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
  }
}
