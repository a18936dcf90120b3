package io.quorate.zookeeper.session;

import io.quorate.kv.tree.Identity;
import io.quorate.kv.tree.TreeError;
import io.quorate.server.base.rpc.RequestKeys;
import io.quorate.server.base.rpc.RequestTimer;
import io.quorate.server.base.rpc.RequestTimer.Stage;
import io.quorate.server.call.Effect;
import io.quorate.server.call.activity.FinishedRequest;
import io.quorate.server.call.activity.KeyspaceTraffic;
import io.quorate.server.call.activity.RequestActivity;
import io.quorate.server.call.activity.Requester;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.zookeeper.login.ClientIdentities;
import io.quorate.zookeeper.wire.Answer;
import io.quorate.zookeeper.wire.Operation;
import io.quorate.zookeeper.wire.Received;
import io.quorate.zookeeper.wire.Request;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Measures requests that are executed together, and reports each to the server's activity.
final class RecordedBatch {
  private static final Map<Operation, String> METHODS =
      Stream.of(Operation.values())
          .collect(Collectors.toMap(each -> each, RecordedBatch::methodName));

  /// Results that recipes such as locks rely on. Like a failed comparison, they are not failures.
  private static final Set<TreeError> EXPECTED =
      EnumSet.of(
          TreeError.OK,
          TreeError.NO_NODE,
          TreeError.NODE_EXISTS,
          TreeError.BAD_VERSION,
          TreeError.NOT_EMPTY);

  private final RequestActivity activity;
  private final String address;
  private final List<Received> batch;
  private final FinishedRequest.Kind kind;
  private final RequestTimer timer = new RequestTimer();

  /// @param batch only writes, or only other requests
  RecordedBatch(RequestActivity activity, String address, List<Received> batch) {
    this.activity = activity;
    this.address = address;
    this.batch = batch;
    this.kind =
        switch (batch.getFirst().request()) {
          case Request.Write _, Request.CloseSession _ -> FinishedRequest.Kind.WRITE;
          case Request.Local _, Request.Sync _, Request.Unknown _ -> FinishedRequest.Kind.READ;
        };
  }

  /// What the requests do to their keyspace. The end of a session never waits.
  Effect effect() {
    return switch (batch.getFirst().request()) {
      case Request.Write _ -> Effect.ADD;
      case Request.Sync _ -> Effect.READ;
      case Request.Local _ -> Effect.LOCAL_READ;
      case Request.CloseSession _, Request.Unknown _ -> Effect.ADMINISTER;
    };
  }

  /// The requests have their turn.
  void admitted() {
    Stage first =
        switch (batch.getFirst().request()) {
          case Request.Write _, Request.CloseSession _ -> Stage.COMMIT;
          case Request.Sync _ -> Stage.READ_INDEX;
          case Request.Local _, Request.Unknown _ -> Stage.READ;
        };
    timer.enter(first, activity.now());
  }

  /// Such as `ZooKeeper/getData`.
  private static String methodName(Operation operation) {
    return "ZooKeeper/"
        + Pattern.compile("_(.)")
            .matcher(operation.name().toLowerCase(Locale.ROOT))
            .replaceAll(match -> match.group(1).toUpperCase(Locale.ROOT));
  }

  /// Called by the thread that has executed the requests.
  void executed(Keyspace keyspace) {
    if (batch.getFirst().request() instanceof Request.Write) {
      timer.enter(Stage.APPLY, keyspace.applyingSince());
    }
    timer.enter(Stage.SENDING, activity.now());
  }

  /// @param answers of the first requests; the others are executed again
  /// @param sizes of the answers
  /// @param portNanos the present time on the clock of [Received#time]
  void answered(List<Answer> answers, int[] sizes, long portNanos) {
    KeyspaceTraffic keyspace = activity.keyspace(KeyspaceEntry.OF_TREES);
    long now = activity.now();
    for (int i = 0; i < answers.size(); i++) {
      TreeError error = answers.get(i).error();
      var request = finished(batch.get(i), sizes[i], error.name(), !EXPECTED.contains(error));
      activity.record(keyspace, request, timer, portNanos - batch.get(i).time(), now);
    }
  }

  /// The connection has ended before the answers.
  void lost(long portNanos) {
    KeyspaceTraffic keyspace = activity.keyspace(KeyspaceEntry.OF_TREES);
    long now = activity.now();
    for (Received each : batch) {
      var request = finished(each, 0, "CONNECTION_LOSS", true);
      activity.record(keyspace, request, timer, portNanos - each.time(), now);
    }
  }

  private Finished finished(Received request, long sentBytes, String status, boolean hasFailed) {
    String method = request.operation().map(METHODS::get).orElse("ZooKeeper/unknown");
    return new Finished(request, method, kind, address, sentBytes, status, hasFailed);
  }

  private record Finished(
      Received received,
      String method,
      FinishedRequest.Kind kind,
      String address,
      long sentBytes,
      String status,
      boolean hasFailed)
      implements FinishedRequest {
    @Override
    public long receivedBytes() {
      return received.bytes();
    }

    /// The user is the client's last login. The first identity is its IP address.
    @Override
    public Requester requester() {
      List<Identity> shown = ClientIdentities.logged(received.identities());
      return new Requester(address, shown.size() > 1 ? shown.getLast().id() : "");
    }

    @Override
    public RequestKeys keys() {
      return keysOf(received.request());
    }

    private static RequestKeys keysOf(Request request) {
      return switch (request) {
        case Request.Write write when !write.changes().changes().isEmpty() ->
            RequestKeys.ofPath(write.changes().changes().getFirst().path());
        case Request.GetChildren children -> RequestKeys.belowPath(children.path());
        case Request.CountDescendants(var path) -> RequestKeys.belowPath(path);
        case Request.NodeRead read -> RequestKeys.ofPath(read.path());
        case Request.MultiRead(var reads) when !reads.isEmpty() -> keysOf(reads.getFirst());
        case Request.AddWatch(var path, _) -> RequestKeys.ofPath(path);
        case Request.Sync(var path) -> RequestKeys.ofPath(path);
        default -> RequestKeys.NONE;
      };
    }
  }
}
