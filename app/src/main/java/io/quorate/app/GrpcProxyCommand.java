package io.quorate.app;

import io.quorate.cli.Subcommand;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/// `quorate grpc-proxy`, which only says what to use instead of `etcd grpc-proxy`.
@Command(name = "grpc-proxy", hidden = true)
final class GrpcProxyCommand extends Subcommand {
  @Unmatched
  @SuppressWarnings("UnusedVariable") // accepts all flags of etcd's command
  private List<String> arguments = new ArrayList<>();

  private GrpcProxyCommand() {}

  @Override
  public Integer call() {
    throw usageError(
        "is not supported, because members serve many watches and leases without it; to give"
            + " clients a single address, use 'quorate gateway start'");
  }
}
