package io.quorate.cli.operate;

import io.quorate.api.etcd.DefragmentRequest;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.cli.Program;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate defrag`.
@Command(
    name = "defrag",
    header = "Does nothing: the storage needs no defragmentation.",
    description = {"", "Exists for scripts that call it.", ""})
public final class DefragCommand extends RequestCommand {
  @Option(names = "--cluster", hidden = true, description = "As etcdctl, ask all members.")
  private boolean cluster;

  @Option(names = "--data-dir", paramLabel = "DIR", hidden = true, description = "Has no effect.")
  private String folder = "";

  @Override
  public Integer call() {
    if (program() == Program.ETCDCTL && folder.isEmpty()) {
      return askEach();
    }
    out().println("nothing to do: the storage needs no defragmentation");
    return DONE;
  }

  /// Scripts look for etcdctl's sentence, and the server may be an etcd.
  private int askEach() {
    int code = DONE;
    for (NamedEndpoint each : namedEndpoints(cluster)) {
      long began = System.nanoTime();
      try (EtcdClient client = connect(List.of(each.endpoint()))) {
        client.call(MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance());
        out()
            .printf(
                "Finished defragmenting etcd member[%s]. took %s%n", each.name(), timeSince(began));
      } catch (EtcdException e) {
        code = failed(String.valueOf(e.getMessage()));
      }
    }
    return code;
  }
}
