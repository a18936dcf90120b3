package io.quorate.zookeeper.wire;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The operations of ZooKeeper's protocol, with their numbers.
public enum Operation {
  CREATE(1),
  DELETE(2),
  EXISTS(3),
  GET_DATA(4),
  SET_DATA(5),
  GET_ACL(6),
  SET_ACL(7),
  GET_CHILDREN(8),
  SYNC(9),
  PING(11),
  GET_CHILDREN_2(12),
  CHECK(13),
  MULTI(14),
  CREATE_2(15),
  RECONFIG(16),
  CHECK_WATCHES(17),
  REMOVE_WATCHES(18),
  CREATE_CONTAINER(19),
  CREATE_TTL(21),
  MULTI_READ(22),
  AUTH(100),
  SET_WATCHES(101),
  SASL(102),
  GET_EPHEMERALS(103),
  GET_ALL_CHILDREN_NUMBER(104),
  SET_WATCHES_2(105),
  ADD_WATCH(106),
  WHO_AM_I(107),
  CLOSE_SESSION(-11);

  private static final Map<Integer, Operation> BY_CODE =
      Arrays.stream(values()).collect(Collectors.toMap(Operation::code, Function.identity()));

  private final int code;

  Operation(int code) {
    this.code = code;
  }

  public static Optional<Operation> of(int code) {
    return Optional.ofNullable(BY_CODE.get(code));
  }

  public int code() {
    return code;
  }

  /// As ZooKeeper's `cons` shows the last operation of a connection.
  public String abbreviation() {
    return switch (this) {
      case CREATE, CREATE_2, CREATE_CONTAINER, CREATE_TTL -> "CREA";
      case GET_CHILDREN, GET_CHILDREN_2 -> "GETC";
      case GET_ALL_CHILDREN_NUMBER -> "GETACN";
      case MULTI_READ -> "MLTR";
      default -> name().replace("_", "").substring(0, 4);
    };
  }

  public static boolean setsWatches(int code) {
    return code == SET_WATCHES.code || code == SET_WATCHES_2.code;
  }
}
