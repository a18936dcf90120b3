package io.quorate.zookeeper.wire;

import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.TreeChange;
import io.quorate.kv.tree.TreeChange.Mode;
import io.quorate.kv.tree.TreeError;
import io.quorate.kv.tree.TreeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads the records of requests.
public final class RequestReader {
  private static final int PERSISTENT = 0;
  private static final int RECURSIVE = 1;

  /// A part of a `multi` has an object for itself, for its data, and for its result.
  private static final int PART_OBJECTS = 3;

  private final RecordReader in;

  private RequestReader(RecordReader in) {
    this.in = in;
  }

  /// Reads what follows the number of an operation. A malformed record is refused.
  public static Request read(int code, RecordReader in) {
    Optional<Operation> operation = Operation.of(code);
    try {
      return operation.isPresent()
          ? new RequestReader(in).read(operation.get())
          : new Request.Unknown();
    } catch (MalformedRecordException _) {
      return new Request.Refused(TreeError.MARSHALLING_ERROR);
    }
  }

  private Request read(Operation operation) throws MalformedRecordException {
    return switch (operation) {
      case CREATE, CREATE_2, CREATE_CONTAINER, CREATE_TTL, DELETE, SET_DATA, SET_ACL ->
          new Request.Write(new TreeRequest(List.of(change(operation))), List.of(operation), false);
      case MULTI -> multi();
      case MULTI_READ -> multiRead();
      case EXISTS, GET_DATA, GET_ACL, GET_CHILDREN, GET_CHILDREN_2, GET_ALL_CHILDREN_NUMBER ->
          nodeRead(operation);
      case GET_EPHEMERALS -> new Request.GetEphemerals(in.string());
      case WHO_AM_I -> new Request.WhoAmI();
      case ADD_WATCH -> addWatch();
      case CHECK_WATCHES -> findWatches(false);
      case REMOVE_WATCHES -> findWatches(true);
      case SET_WATCHES ->
          new Request.SetWatches(
              in.int64(), in.strings(), in.strings(), in.strings(), List.of(), List.of());
      case SET_WATCHES_2 ->
          new Request.SetWatches(
              in.int64(), in.strings(), in.strings(), in.strings(), in.strings(), in.strings());
      case SYNC -> new Request.Sync(in.string());
      case RECONFIG -> new Request.Refused(TreeError.RECONFIG_DISABLED);
      case PING -> new Request.Ping();
      case AUTH -> authenticate();
      case SASL -> new Request.Sasl(in.buffer().orElse(Bytes.EMPTY));
      case CLOSE_SESSION -> new Request.CloseSession();
      case CHECK -> new Request.Unknown(); // only in a multi
    };
  }

  private Request.Authenticate authenticate() throws MalformedRecordException {
    var _ = in.int32(); // the type, which is always 0
    return new Request.Authenticate(in.string(), in.buffer().orElse(Bytes.EMPTY));
  }

  // ---- changes

  private TreeChange change(Operation operation) throws MalformedRecordException {
    String path = in.string();
    return switch (operation) {
      case DELETE -> new TreeChange.Delete(path, in.int32());
      case SET_DATA -> new TreeChange.SetData(path, in.buffer(), in.int32());
      case SET_ACL -> new TreeChange.SetAcl(path, in.acl(), in.int32());
      case CHECK -> new TreeChange.Check(path, in.int32());
      default -> create(path, operation == Operation.CREATE_TTL);
    };
  }

  /// An unknown mode becomes a TTL of 0, which is refused with the same error.
  private TreeChange create(String path, boolean hasTtl) throws MalformedRecordException {
    Optional<Bytes> data = in.buffer();
    var acl = in.acl();
    int flags = in.int32();
    long ttl = hasTtl ? in.int64() : 0;
    Mode[] modes = Mode.values();
    return flags >= 0 && flags < modes.length
        ? new TreeChange.Create(path, data, acl, modes[flags], ttl)
        : new TreeChange.Create(path, data, acl, Mode.PERSISTENT_WITH_TTL, 0);
  }

  private Request multi() throws MalformedRecordException {
    List<TreeChange> changes = new ArrayList<>();
    List<Operation> operations = new ArrayList<>();
    for (Operation next = nextPart(); next != Operation.MULTI; next = nextPart()) {
      switch (next) {
        case CREATE, CREATE_2, CREATE_CONTAINER, CREATE_TTL, DELETE, SET_DATA, CHECK -> {
          changes.add(change(next));
          operations.add(next);
        }
        default -> throw new MalformedRecordException("a multi cannot contain " + next);
      }
    }
    return new Request.Write(new TreeRequest(changes), operations, true);
  }

  // ---- reads

  private Request.NodeRead nodeRead(Operation operation) throws MalformedRecordException {
    String path = in.string();
    return switch (operation) {
      case EXISTS -> new Request.Exists(path, in.bool());
      case GET_DATA -> new Request.GetData(path, in.bool());
      case GET_CHILDREN -> new Request.GetChildren(path, in.bool(), false);
      case GET_CHILDREN_2 -> new Request.GetChildren(path, in.bool(), true);
      case GET_ACL -> new Request.GetAcl(path);
      case GET_ALL_CHILDREN_NUMBER -> new Request.CountDescendants(path);
      default -> throw new MalformedRecordException("not a read: " + operation);
    };
  }

  private Request multiRead() throws MalformedRecordException {
    List<Request.NodeRead> reads = new ArrayList<>();
    for (Operation next = nextPart(); next != Operation.MULTI; next = nextPart()) {
      if (next != Operation.GET_DATA && next != Operation.GET_CHILDREN) {
        throw new MalformedRecordException("a multi of reads cannot contain " + next);
      }
      reads.add(nodeRead(next));
    }
    return new Request.MultiRead(reads);
  }

  /// The operation of the next part of a `multi`; at the end [Operation#MULTI] itself.
  private Operation nextPart() throws MalformedRecordException {
    in.countObjects(PART_OBJECTS);
    int code = in.int32();
    boolean isEnd = in.bool();
    var _ = in.int32(); // an error, which only answers have
    return isEnd
        ? Operation.MULTI
        : Operation.of(code)
            .filter(operation -> operation != Operation.MULTI)
            .orElseThrow(() -> new MalformedRecordException("unknown operation " + code));
  }

  // ---- watches

  private Request addWatch() throws MalformedRecordException {
    String path = in.string();
    return switch (in.int32()) {
      case PERSISTENT -> new Request.AddWatch(path, WatchKind.PERSISTENT);
      case RECURSIVE -> new Request.AddWatch(path, WatchKind.RECURSIVE);
      default -> new Request.Refused(TreeError.BAD_ARGUMENTS);
    };
  }

  private Request findWatches(boolean removes) throws MalformedRecordException {
    String path = in.string();
    List<WatchKind> kinds =
        switch (in.int32()) {
          case 1 -> List.of(WatchKind.CHILDREN);
          case 2 -> List.of(WatchKind.DATA);
          case 3 -> WatchKind.ALL;
          case 4 -> List.of(WatchKind.PERSISTENT);
          case 5 -> List.of(WatchKind.RECURSIVE);
          default -> List.of();
        };
    return kinds.isEmpty()
        ? new Request.Refused(TreeError.BAD_ARGUMENTS)
        : new Request.FindWatches(path, kinds, removes);
  }
}
