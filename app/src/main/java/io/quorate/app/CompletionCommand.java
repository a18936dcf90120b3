package io.quorate.app;

import static java.util.Objects.requireNonNull;

import io.quorate.cli.Subcommand;
import io.quorate.client.KeyspaceEngine;
import io.quorate.client.ReadLevel;
import io.quorate.server.flags.EtcdFlag;
import io.quorate.server.flags.Support;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// `quorate completion`: generates the completion script from the commands and the server's flags.
@Command(
    name = "completion",
    header = "Prints the completion script for bash and zsh.",
    description = {
      "",
      "To use it, add this line to ~/.bashrc or ~/.zshrc:",
      "",
      "  source <(quorate completion)",
      "",
      "It also offers the keyspaces and members of the cluster in ETCDCTL_ENDPOINTS."
    })
final class CompletionCommand extends Subcommand {
  /// Ask the cluster that the environment names, because the command line is not complete.
  private static final String FUNCTIONS =
      """

      # Names that only the cluster knows.
      function _quorate_keyspaces() {
        quorate keyspace list -w simple 2>/dev/null | tail -n +4 | cut -d ' ' -f 1
      }
      function _quorate_members() {
        quorate member list -w simple 2>/dev/null | cut -d , -f 1
      }
      """;

  /// Commands whose argument is such a name, with the function that lists them.
  private static final Map<String, String> ARGUMENTS =
      Map.of(
          "keyspace_drop", "_quorate_keyspaces",
          "member_remove", "_quorate_members",
          "member_update", "_quorate_members",
          "member_promote", "_quorate_members",
          "moveleader", "_quorate_members",
          "rejoin", "_quorate_members");

  /// The values of options that accept only certain words.
  private static final Map<String, List<String>> VALUES =
      Map.of(
          "--engine",
          Stream.of(KeyspaceEngine.values()).map(KeyspaceEngine::word).toList(),
          "--consistency",
          Stream.concat(
                  Stream.of("l", "s"),
                  EnumSet.range(ReadLevel.SEQUENTIAL, ReadLevel.READ_YOUR_WRITES).stream()
                      .map(ReadLevel::word))
              .toList(),
          "--outcome",
          List.of("commit", "abort"));

  @Override
  public Integer call() {
    CommandLine quorate = QuorateCommand.commandLine();
    addServerFlags(
        requireNonNull(quorate.getSubcommands().get(ServerCommand.NAME)).getCommandSpec());
    addValues(quorate);
    String script = AutoComplete.bash("quorate", quorate) + FUNCTIONS;
    withNames(script).lines().forEach(out()::println);
    return 0;
  }

  private static void addValues(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    for (OptionSpec option : List.copyOf(spec.options())) {
      List<String> values = VALUES.get(option.longestName());
      if (values != null && option.group() == null) {
        spec.remove(option);
        spec.addOption(
            OptionSpec.builder(option)
                .paramLabel(label(option.longestName()))
                .completionCandidates(values)
                .build());
      }
    }
    command.getSubcommands().values().forEach(CompletionCommand::addValues);
  }

  /// The script has the values of an option in a variable that is named after this label.
  private static String label(String option) {
    return option.substring(2);
  }

  /// The generated script offers nothing where a name of the cluster is expected.
  private static String withNames(String script) {
    String names =
        """
        '--keyspace')
              COMPREPLY=( $(compgen -W "$(_quorate_keyspaces)" -- "$curr_word") )
        """;
    String result = script.replace("'--keyspace')\n", names);
    for (Map.Entry<String, String> argument : ARGUMENTS.entrySet()) {
      int function = result.indexOf("function _picocli_quorate_%s()".formatted(argument.getKey()));
      String none = "local positionals=\"\"";
      int place = result.indexOf(none, function);
      result =
          result.substring(0, place)
              + "local positionals=\"$(%s)\"".formatted(argument.getValue())
              + result.substring(place + none.length());
    }
    return result;
  }

  /// The flags that have an effect.
  private static void addServerFlags(CommandSpec server) {
    for (EtcdFlag flag : EtcdFlag.values()) {
      if (flag.support() instanceof Support.Works) {
        server.addOption(option(flag));
      }
    }
  }

  private static OptionSpec option(EtcdFlag flag) {
    String name = "--" + flag.flagName();
    OptionSpec.Builder option =
        OptionSpec.builder(name)
            .arity("1")
            .paramLabel(label(name))
            .type(name.matches(".*-(dir|file)") ? Path.class : String.class);
    return flag.words().isEmpty()
        ? option.build()
        : option.completionCandidates(flag.words()).build();
  }
}
