package io.quorate.workloads.testbed;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Failure;
import io.quorate.client.ReadLevel;
import io.quorate.workloads.Setup;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Clients write and read values while files are damaged. Some requests read the complete history
/// of a server, which is how damage in old values is found while faults still occur.
final class StoredValues extends TestbedWorkload {
  private static final String NOT_LOST = "ValuesAreNotLost";

  /// Few enough that a file has several versions of the same key.
  private static final int KEYS = 15;

  /// A server may be unable to respond for some time.
  private static final Set<String> TEMPORARY_CODES =
      Set.of("UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "RESOURCE_EXHAUSTED", "UNKNOWN");

  private final Supplier<String> values;
  private final Set<String> writtenValues = new HashSet<>();

  StoredValues(Setup setup, Testbed testbed, Supplier<String> values) {
    super(setup, testbed, "no value is lost", 40);
    this.values = values;
    addClients(6, () -> this::step);
  }

  private void step() {
    Bytes key = Bytes.utf8("key" + random.nextInt(KEYS));
    if (oneIn(10)) {
      send("histories", client -> client.hash(0));
    } else if (oneIn(3)) {
      send(
          "reads", client -> value(client.get(key, ReadLevel.SERIALIZABLE)).ifPresent(this::check));
    } else {
      String value = values.get();
      writtenValues.add(value);
      send("puts", client -> client.put(key, Bytes.utf8(value)).orElseThrow());
    }
  }

  private void check(String value) {
    testbed.require(NOT_LOST, writtenValues.contains(value), "a key has the value %s", value);
  }

  private void send(String requests, Consumer<EtcdClient> request) {
    Optional<Failure> failure = sendDirectly(requests, request);
    if (failure.isPresent()) {
      boolean isTemporary = TEMPORARY_CODES.contains(failure.get().code());
      testbed.require(NOT_LOST, isTemporary, "%s end with %s", requests, failure.get());
    }
  }
}
