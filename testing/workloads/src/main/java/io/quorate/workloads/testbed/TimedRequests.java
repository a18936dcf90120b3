package io.quorate.workloads.testbed;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.TransactionsGrpc;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Failure;
import io.quorate.client.ReadLevel;
import io.quorate.workloads.Setup;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Clients send requests while everything is slow and nothing fails. Unless a leader changes, each
/// request succeeds within [Testbed#latencyMax].
final class TimedRequests extends TestbedWorkload {
  private static final int CLIENTS = 6;
  private static final LeaseGrantRequest GRANT = LeaseGrantRequest.newBuilder().setTTL(60).build();

  /// The commands of a transaction: for the keys, the decision, and the keys again.
  private static final int TRANSACTION_COMMANDS = 3;

  TimedRequests(Setup setup, Testbed testbed) {
    super(setup, testbed, "every request succeeds in time", 150);
    addClients(CLIENTS, () -> new Sender()::step);
  }

  private final class Sender {
    private Optional<SessionCalls> session = Optional.empty();
    private long lastNumber;

    void step() {
      if (session.isEmpty()) {
        time("sessions", 1, client -> session = Optional.of(SessionCalls.open(client)));
        return;
      }
      String key = "k" + random.nextInt(2);
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8(key))
              .setValue(ByteString.copyFromUtf8(newValue()))
              .build();
      switch (random.nextInt(6)) {
        case 0 -> time("reads", 0, client -> client.get(Bytes.utf8(key), ReadLevel.LINEARIZABLE));
        case 1 -> time("puts", 1, client -> client.call(KVGrpc.getPutMethod(), put));
        case 2 -> time("replacements", 1, client -> replace(client, put));
        case 3 -> time("grants", 1, client -> client.call(LeaseGrpc.getLeaseGrantMethod(), GRANT));
        case 4 -> time("session writes", 1, client -> putInSession(client, put));
        default -> time("transactions", TRANSACTION_COMMANDS, client -> commit(client, put));
      }
    }

    private void putInSession(EtcdClient client, PutRequest put) {
      session.orElseThrow().put(client, ++lastNumber, put).orElseThrow();
    }
  }

  /// The response has the previous value, which the server may have to read from a file.
  private static void replace(EtcdClient client, PutRequest put) {
    client.call(KVGrpc.getPutMethod(), put.toBuilder().setPrevKv(true).build());
  }

  private static void commit(EtcdClient client, PutRequest put) {
    RequestOp write = RequestOp.newBuilder().setRequestPut(put).build();
    Part part = Part.newBuilder().setKeyspace(DEFAULT_KEYSPACE).addWrites(write).build();
    client.call(
        TransactionsGrpc.getCommitMethod(), CommitRequest.newBuilder().addParts(part).build());
  }

  private void time(String requests, int commands, Consumer<EtcdClient> request) {
    Duration begun = testbed.time();
    Map<Long, Optional<Long>> terms = testbed.termsByGroup();
    EtcdClient client = testbed.directClient();
    Optional<Failure> failure = Optional.empty();
    try (client) {
      request.accept(client);
    } catch (EtcdException e) {
      failure = Optional.of(e.failure());
    }
    if (!terms.equals(testbed.termsByGroup())) {
      testbed.count("requests while a leader changes");
      return;
    }
    Duration latency = testbed.time().minus(begun);
    Duration latencyMax = testbed.latencyMax(client.endpoint(), commands, CLIENTS - 1);
    testbed.require(
        "RequestsEndInTime",
        failure.isEmpty() && latency.compareTo(latencyMax) <= 0,
        "one of the %s at %s takes %s instead of at most %s, and ends with %s",
        requests,
        client.endpoint(),
        latency,
        latencyMax,
        failure.map(Failure::toString).orElse("OK"));
    countAnswer("requests in time");
  }
}
