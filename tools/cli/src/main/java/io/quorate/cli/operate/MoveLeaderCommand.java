package io.quorate.cli.operate;

import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.MoveLeaderRequest;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `quorate move-leader`.
@Command(
    name = "move-leader",
    header = "Transfers the leadership to another member.",
    description = {"", "The leader must be one of the endpoints.", ""},
    footer = {
      "",
      "Example:",
      "  quorate move-leader 8e9e05c52164694d --endpoints 10.0.0.1:2379,10.0.0.2:2379"
    })
public final class MoveLeaderCommand extends RequestCommand {
  @Parameters(
      paramLabel = "ID",
      converter = HexId.class,
      description = "The new leader, as 'quorate member list' shows it.")
  private long target;

  @Override
  public Integer call() {
    for (Endpoint endpoint : parsedEndpoints()) {
      try (EtcdClient client = connect(List.of(endpoint))) {
        if (leads(client)) {
          print(
              Answer.of(
                  client.call(
                      MaintenanceGrpc.getMoveLeaderMethod(),
                      MoveLeaderRequest.newBuilder().setTargetID(target).build()),
                  "Leadership transferred from %x to %x"
                      .formatted(client.status().memberId(), target)));
          return DONE;
        }
      }
    }
    return failed("no endpoint is the leader; name all members with --endpoints");
  }

  private static boolean leads(EtcdClient client) {
    try {
      return client.status().leads();
    } catch (EtcdException _) {
      return false; // another endpoint may be the leader
    }
  }
}
