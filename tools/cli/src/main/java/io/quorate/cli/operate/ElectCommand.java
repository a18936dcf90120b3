package io.quorate.cli.operate;

import io.quorate.bytes.Bytes;
import io.quorate.cli.process.UntilSignal;
import io.quorate.client.EtcdClient;
import io.quorate.client.LeaderWatch;
import io.quorate.client.Leadership;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate elect`.
@Command(
    name = "elect",
    header = "Takes part in an election, or shows who leads.",
    description = {
      "",
      "With VALUE, waits until this command is the leader, prints its key and VALUE, and leads"
          + " until a signal ends it. With --listen, prints each leader.",
      ""
    },
    footer = {
      "",
      "Exit codes: 0 ended by a signal; 1 failed, or the leadership was lost; 64 invalid command"
          + " line.",
      "",
      "Examples:",
      "  quorate elect foreman ada",
      "  quorate elect foreman --listen"
    })
public final class ElectCommand extends HoldCommand {
  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VALUE",
      description = "What others learn about the leader.")
  private @Nullable String value;

  @Option(
      names = {"-l", "--listen"},
      description = "Print the present leader, and each new one.")
  private boolean listens;

  @Override
  public Integer call() throws IOException {
    if (listens == (value != null)) {
      throw usageError("expected either VALUE or --listen");
    }
    return UntilSignal.run(listens ? this::listen : this::lead);
  }

  private int lead() throws InterruptedException {
    try (EtcdClient client = connectForLong();
        Leadership leadership =
            client.campaign(subject(), Bytes.utf8(String.valueOf(value)), ttl())) {
      return hold(client, leadership);
    }
  }

  private int listen() throws InterruptedException {
    try (EtcdClient client = connectForLong();
        LeaderWatch leaders = client.watchLeader(subject())) {
      while (true) {
        leaders.next().ifPresent(this::print);
      }
    }
  }
}
