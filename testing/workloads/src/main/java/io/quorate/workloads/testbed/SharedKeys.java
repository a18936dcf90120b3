package io.quorate.workloads.testbed;

import io.quorate.client.Outcome;
import io.quorate.workloads.HistoryWriter;
import io.quorate.workloads.Setup;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Sessions and transactions use the same few keys in two keyspaces. Their history must be strictly
/// serializable, so a write that has failed never takes effect, and any other one at most once.
///
/// The history names a key by its cluster's generation and its group. If a read in a new keyspace
/// returns a value of a dropped one with the same name, no valid order exists.
final class SharedKeys extends TestbedWorkload {
  private static final int KEYS = 2;
  private static final int CLIENTS_PER_KIND = 3;

  /// A read or a write of a key.
  ///
  /// @param value null if a read has found no key
  record Access(boolean isWrite, long group, String key, @Nullable String value) {}

  private record Request(HistoryWriter.DeferredCall call, int generation, List<Access> accesses) {}

  private final HistoryWriter history;
  private final List<Request> unknownRequests = new ArrayList<>();
  private final Set<String> readValues = new HashSet<>();

  SharedKeys(Setup setup, Testbed testbed) {
    super(setup, testbed, "strict-serializable:txn", 200);
    this.history = setup.newHistory();
    addClients(CLIENTS_PER_KIND, () -> new SessionWrites(this)::step);
    testbed.onNewGeneration(this::recordRestoredValues);
  }

  SharedKeys withTransactions() {
    addClients(CLIENTS_PER_KIND, () -> new KeyTransactions(this)::commitSoon);
    return this;
  }

  SharedKeys withCommitsInNextKeyspace() {
    addClients(1, () -> new KeyTransactions(this)::commitInNextKeyspace);
    return this;
  }

  SharedKeys withCommitsInNextCluster() {
    addClients(CLIENTS_PER_KIND, () -> new KeyTransactions(this)::commitInNextCluster);
    return this;
  }

  String anyKey() {
    return "k" + random.nextInt(KEYS);
  }

  HistoryWriter.DeferredCall deferCall() {
    return history.deferCall();
  }

  /// A server has returned this value, so its write was executed.
  void noteRead(String value) {
    readValues.add(value);
  }

  /// Records the end of a request to one generation of the cluster.
  void recordEnd(
      HistoryWriter.DeferredCall call, int generation, List<Access> accesses, Outcome<?> outcome) {
    Request request = new Request(call, generation, List.copyOf(accesses));
    switch (outcome) {
      case Outcome.Done<?> _ -> recordExecuted(request);
      case Outcome.Unknown<?> _ -> unknownRequests.add(request);
      case Outcome.Failed<?>(var failure) -> requireExpected("a request with " + accesses, failure);
    }
  }

  private void recordRestoredValues(Map<String, String> values) {
    List<Access> writes = new ArrayList<>();
    values.forEach((key, value) -> writes.add(new Access(true, Testbed.DEFAULT_GROUP, key, value)));
    recordExecuted(new Request(history.deferCall(), testbed.generation(), writes));
  }

  private void recordExecuted(Request request) {
    List<Object> steps = new ArrayList<>();
    for (Access access : request.accesses) {
      String key = request.generation + "/" + access.group + "/" + access.key;
      steps.add(Arrays.asList(access.isWrite ? "w" : "r", key, access.value));
    }
    if (!steps.isEmpty()) {
      request.call.ok(history.newProcess(), "txn", steps, steps);
    }
  }

  /// A request with an unknown outcome was executed by now if a client has read one of its values.
  /// Then its reads must be valid, too. The others cannot make a valid order impossible.
  @Override
  void checkAtEnd() {
    for (Request request : unknownRequests) {
      if (request.accesses.stream()
          .anyMatch(each -> each.isWrite && readValues.contains(each.value))) {
        recordExecuted(request);
      }
    }
    requireModel("StrictSerializability", history, promise());
  }
}
