package io.quorate.server.port.http;

import com.sun.management.ThreadMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.bytes.JsonText;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.server.flags.EtcdFlag;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryUsage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/// The page `/debug/vars`: variables of the process in the form of Go's package `expvar`, with the
/// names that tools read from etcd. The memory is that of the JVM; values that only Go has are
/// missing.
public final class DebugPage {

  private final Supplier<ReplicaStatus> replica;

  /// @param replica the status of the replica of the default keyspace
  public DebugPage(Supplier<ReplicaStatus> replica) {
    this.replica = replica;
  }

  public Page page() {
    return Page.get(
        "/debug/vars",
        (_, reply) ->
            reply.accept(
                Response.of(HttpResponseStatus.OK, "application/json; charset=utf-8", text())));
  }

  private String text() {
    JsonText variables = JsonText.object().with("cmdline", commandLine());
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      variables.with("file_descriptor_limit", system.getMaxFileDescriptorCount());
    }
    return variables
        .with("memstats", memory())
        .with("raft.status", raft(replica.get()))
        .toLines("", ": ");
  }

  /// Anybody can read the page, so it contains no secrets.
  private static List<String> commandLine() {
    ProcessHandle.Info process = ProcessHandle.current().info();
    List<String> words = new ArrayList<>(List.of(process.command().orElse("")));
    words.addAll(List.of(process.arguments().orElse(new String[0])));
    return EtcdFlag.masked(words, "***");
  }

  /// The fields of Go's `runtime.MemStats` that have a counterpart here.
  private static Map<String, Long> memory() {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    MemoryUsage heap = memory.getHeapMemoryUsage();
    Map<String, Long> values = new LinkedHashMap<>();
    values.put("Alloc", heap.getUsed());
    if (ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads) {
      values.put("TotalAlloc", threads.getTotalThreadAllocatedBytes());
    }
    values.put("Sys", heap.getCommitted() + memory.getNonHeapMemoryUsage().getCommitted());
    values.put("HeapAlloc", heap.getUsed());
    values.put("HeapSys", heap.getCommitted());
    values.put("HeapIdle", heap.getCommitted() - heap.getUsed());
    values.put("HeapInuse", heap.getUsed());
    values.put("PauseTotalNs", collections(GarbageCollectorMXBean::getCollectionTime) * 1_000_000);
    values.put("NumGC", collections(GarbageCollectorMXBean::getCollectionCount));
    return values;
  }

  private static long collections(ToLongFunction<GarbageCollectorMXBean> figure) {
    return ManagementFactory.getGarbageCollectorMXBeans().stream().mapToLong(figure).sum();
  }

  /// As etcd's Raft library writes it. It does not show what the leader knows of the followers.
  private static JsonText raft(ReplicaStatus replica) {
    Engine.Status engine = replica.engine();
    return JsonText.object()
        .with("id", engine.self())
        .with("term", engine.epoch())
        .with("commit", engine.commitIndex())
        .with("lead", engine.leader().map(NodeId::toString).orElse("0"))
        .with(
            "raftState",
            switch (engine.role()) {
              case "leader" -> "StateLeader";
              case "follower" -> "StateFollower";
              case "pre-candidate", "pre-voting" -> "StatePreCandidate";
              default -> "StateCandidate";
            })
        .with("applied", replica.appliedIndex())
        .with("progress", JsonText.object());
  }
}
