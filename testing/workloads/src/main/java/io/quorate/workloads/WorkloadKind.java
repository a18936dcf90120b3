package io.quorate.workloads;

import io.quorate.client.ReadLevel;
import java.util.List;
import java.util.function.Function;

/// A workload by its name for `--workloads`.
///
/// @param create may throw an [io.quorate.client.EtcdException] or a [NoAnswerException] if no node
///   answers; then it is called again
public record WorkloadKind(String name, Function<Setup, Workload> create) {
  public static final WorkloadKind TRANSACTIONS =
      new WorkloadKind("transactions", KeyspaceTransactions::new);
  public static final WorkloadKind TRANSFERS = new WorkloadKind("transfers", Transfers::new);
  public static final WorkloadKind LOCKS =
      new WorkloadKind("locks", setup -> new Locks(setup, true));
  public static final WorkloadKind LEASES = new WorkloadKind("leases", Leases::new);

  /// Discards the history that others may need.
  public static final WorkloadKind COMPACTIONS = new WorkloadKind("compactions", Compactions::new);

  /// Promises more than locks can do.
  public static final WorkloadKind UNFENCED_LOCKS =
      new WorkloadKind("unfenced-locks", setup -> new Locks(setup, false));

  /// Those whose promises hold, and that do not disturb others.
  public static final List<WorkloadKind> USUAL =
      List.of(
          new WorkloadKind("registers", Registers::new),
          new WorkloadKind("sets", Sets::new),
          new WorkloadKind("queues", Queues::new),
          new WorkloadKind("appends", Appends::new),
          TRANSACTIONS,
          TRANSFERS,
          LOCKS,
          new WorkloadKind("elections", Elections::new),
          LEASES,
          new WorkloadKind("watches", Watches::new),
          new WorkloadKind(
              "causal-reads",
              setup ->
                  new SessionReads(setup, "monotonic-reads+read-your-writes:kv", ReadLevel.CAUSAL)),
          new WorkloadKind(
              "sequential-reads",
              setup -> new SessionReads(setup, "sequential:kv", ReadLevel.SEQUENTIAL)));
}
