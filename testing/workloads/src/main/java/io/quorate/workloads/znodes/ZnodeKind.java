package io.quorate.workloads.znodes;

import io.quorate.workloads.WorkloadKind;
import java.util.Locale;

/// The promises that ZooKeeper's clients check.
public enum ZnodeKind {
  /// Conditional writes are linearizable.
  WRITES,
  /// Reads and writes are sequentially consistent.
  READS,
  /// Sessions keep their order, watches and ephemeral nodes when they change the server.
  SESSIONS;

  /// The name for `--workloads`.
  public String word() {
    return "zk-" + name().toLowerCase(Locale.ROOT);
  }

  public WorkloadKind at(ZnodePorts ports) {
    return new WorkloadKind(
        word(),
        setup -> {
          String path = "/%s-%s".formatted(setup.id(), setup.name());
          return this == SESSIONS
              ? new MovingSessions(setup, ports, path)
              : new ZnodeRegisters(setup, ports, path, this == WRITES);
        });
  }
}
