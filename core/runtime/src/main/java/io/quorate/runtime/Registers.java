package io.quorate.runtime;

import static org.apiguardian.api.API.Status.INTERNAL;
import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import io.quorate.runtime.register.RegisterLimits;
import io.quorate.runtime.register.RegisterOutcome;
import io.quorate.runtime.register.RegisterReplica;
import io.quorate.runtime.request.RegisterRequest;
import io.quorate.runtime.request.RequestFuture;
import io.quorate.runtime.request.RequestQueue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apiguardian.api.API;

/// A client's handle on one group of write-once registers at this node. Registers are not created:
/// each name is one, and empty until it is written. They need no leader, only a quorum of the
/// nodes.
///
/// May be used by any thread. What depends on a future runs on the node's thread and must not
/// block. A future always completes with an outcome.
@API(status = STABLE)
public final class Registers {
  private final RequestQueue requests;
  private final RequestQueue.GroupPart open;
  private final Duration timeout;
  private final RegisterReplica replica;

  /// Called by the node.
  @API(status = INTERNAL)
  @SuppressWarnings("exports") // only a node can call it
  public Registers(RequestQueue requests, Duration timeout, RegisterReplica replica) {
    this.requests = requests;
    this.open = requests.newGroupPart();
    this.timeout = timeout;
    this.replica = replica;
  }

  /// Writes a value if the register is empty, and returns what the register holds.
  ///
  /// @throws IllegalArgumentException if the name or the value is longer than the limits allow
  public CompletableFuture<RegisterOutcome> write(String name, Bytes value) {
    int valueBytesMax = replica.limits().valueBytesMax();
    if (value.length() > valueBytesMax) {
      throw new IllegalArgumentException(
          "a value of %d bytes is longer than the %d allowed"
              .formatted(value.length(), valueBytesMax));
    }
    Bytes key = key(name);
    return enter(
        key.length() + value.length(),
        (now, deadline, reply) -> replica.write(key, value, now, deadline, reply));
  }

  /// Reads a register. Every write that has completed before, on any node, is seen.
  ///
  /// @throws IllegalArgumentException if the name is longer than the limits allow
  public CompletableFuture<RegisterOutcome> read(String name) {
    Bytes key = key(name);
    return enter(key.length(), (now, deadline, reply) -> replica.read(key, now, deadline, reply));
  }

  private Bytes key(String name) {
    RegisterLimits limits = replica.limits();
    Bytes key = Bytes.utf8(name);
    if (key.length() > limits.nameBytesMax()) {
      throw new IllegalArgumentException(
          "a name of %d bytes is longer than the %d allowed"
              .formatted(key.length(), limits.nameBytesMax()));
    }
    return key;
  }

  private CompletableFuture<RegisterOutcome> enter(int bytes, RegisterRequest.Entrance entrance) {
    CompletableFuture<RegisterOutcome> future = new RequestFuture<>();
    requests.submit(
        new RegisterRequest(requests, open, timeout, bytes, entrance, future::complete));
    return future;
  }
}
