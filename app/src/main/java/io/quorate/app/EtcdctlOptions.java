package io.quorate.app;

import io.quorate.cli.Program;
import io.quorate.cli.TimeoutFlag;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;

/// The options and commands of etcdctl and etcdutl that no command here implements.
final class EtcdctlOptions {
  /// The command timeout includes connecting, and the client needs no tuning.
  private static final Set<String> WITHOUT_EFFECT =
      Set.of(
          "--dial-timeout",
          "--keepalive-time",
          "--keepalive-timeout",
          "--max-recv-bytes",
          "--max-request-bytes",
          "--debug",
          "--insecure-discovery");

  /// etcdctl accepts them with each command, also with one that reads only a file.
  private static final Set<String> GLOBAL =
      Set.of(
          "--endpoints",
          "--cacert",
          "--cert",
          "--key",
          "--user",
          "--password",
          "--auth-jwt-token",
          "--hex",
          "--insecure-skip-tls-verify",
          "--insecure-transport",
          "--command-timeout",
          "-w",
          "--write-out");

  private static final String NO_DISCOVERY =
      "name the members with --endpoints instead of DNS discovery";

  private static final Map<String, String> REFUSED =
      Map.of(
          "-d", NO_DISCOVERY,
          "--discovery-srv", NO_DISCOVERY,
          "--discovery-srv-name", NO_DISCOVERY,
          "--progress-notify", "the command prints only changes");

  /// Quorate has other commands with the names `check`, `migrate` and `completion`.
  private static final Map<String, String> REFUSED_COMMANDS =
      Map.of(
          "check",
          "use 'quorate bench' to measure a cluster",
          "migrate",
          "data directories need no migration; 'quorate migrate' copies a cluster",
          "make-mirror",
          "use 'quorate migrate' to copy a cluster and follow its changes",
          "completion",
          "use 'quorate completion'",
          "downgrade",
          "there is no downgrade API",
          "hashkv",
          "use 'endpoint hashkv' with a running server");

  private EtcdctlOptions() {}

  /// Whether this command accepts the option and does nothing with it.
  static boolean isIgnored(String option, CommandSpec command) {
    if (command.optionsMap().containsKey(option)) {
      return false;
    } else if (Program.named(command.root().name()).isOfEtcd()) {
      return WITHOUT_EFFECT.contains(option) || GLOBAL.contains(option);
    }
    return WITHOUT_EFFECT.contains(option) && command.optionsMap().containsKey(TimeoutFlag.NAME);
  }

  /// Why an option of etcdctl is not supported.
  static Optional<String> refusal(String option) {
    return Optional.ofNullable(REFUSED.get(option))
        .map(reason -> "etcdctl's option '%s' is not supported: %s".formatted(option, reason));
  }

  /// Why a command of etcdctl or etcdutl is not supported.
  static Optional<String> refusalOfCommand(String name) {
    return Optional.ofNullable(REFUSED_COMMANDS.get(name))
        .map(reason -> "etcd's command '%s' is not supported: %s".formatted(name, reason));
  }
}
