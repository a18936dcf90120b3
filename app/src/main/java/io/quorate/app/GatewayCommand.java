package io.quorate.app;

import io.quorate.cli.CommandGroup;
import picocli.CommandLine.Command;

/// `quorate gateway`.
@Command(
    name = "gateway",
    header = "Forwards connections to the members of a cluster.",
    description = {
      "",
      "Clients on a machine connect to the gateway there, and do not need to know the members. It"
          + " forwards bytes without interpreting them, so TLS is between client and member."
    },
    subcommands = {GatewayStartCommand.class},
    footer = {
      "",
      "Example:",
      "  quorate gateway start --endpoints=10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379"
    })
final class GatewayCommand extends CommandGroup {
  private GatewayCommand() {}
}
