package io.quorate.app;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Accepts what etcdctl accepts and the parser does not: options of a command before its name,
/// `--prefix=true`, and several `--endpoints`.
final class EtcdctlSyntax {
  /// Options without a value that scripts have before the name of the command.
  private static final Set<String> FLAGS =
      Set.of(
          "--insecure-skip-tls-verify",
          "--insecure-transport",
          "--insecure-discovery",
          "--json",
          "--hex",
          "--debug",
          "--cluster");

  private static final String ENDPOINTS = "--endpoints";

  private EtcdctlSyntax() {}

  /// The name of the command, found without the parser; empty if there is none, or if the command
  /// line begins with a request for help or the version.
  static String commandName(String... arguments) {
    int next = 0;
    while (next < arguments.length && arguments[next].startsWith("-")) {
      if (arguments[next].matches("--|-h|--help|-V|--version")) {
        return "";
      }
      next += isComplete(arguments[next]) ? 1 : 2;
    }
    return next < arguments.length ? arguments[next] : "";
  }

  /// Whether the next word is not the value of this option, as after `--hex`, `--user=a`, `-wjson`.
  private static boolean isComplete(String option) {
    return FLAGS.contains(option)
        || option.contains("=")
        || (!option.startsWith("--") && option.length() > 2);
  }

  /// The same command line for the parser.
  static String[] adapt(CommandLine quorate, String... arguments) {
    List<String> rest = List.of(arguments);
    List<String> options = new ArrayList<>();
    List<String> adapted = new ArrayList<>();
    CommandLine command = quorate;
    int name = afterOptions(command, rest);
    while (name < rest.size() && command.getSubcommands().containsKey(rest.get(name))) {
      command = requireNonNull(command.getSubcommands().get(rest.get(name)));
      options.addAll(rest.subList(0, name));
      adapted.add(rest.get(name));
      rest = rest.subList(name + 1, rest.size());
      name = afterOptions(command, rest);
    }
    if (name < rest.size() && hasOnlyCommands(command)) {
      rest = rest.subList(0, name + 1); // the parser reports the last word, and not a later one
    }
    if (adapted.isEmpty()) {
      return name < rest.size() ? rest.toArray(String[]::new) : arguments;
    }
    options.addAll(rest);
    addWithoutFlagValues(command.getCommandSpec(), options.iterator(), adapted);
    return adapted.toArray(String[]::new);
  }

  private static boolean hasOnlyCommands(CommandLine command) {
    return !command.getSubcommands().isEmpty()
        && command.getCommandSpec().positionalParameters().isEmpty();
  }

  /// The index of the first word that may be the name of a command.
  private static int afterOptions(CommandLine command, List<String> words) {
    int next = 0;
    while (next < words.size() && words.get(next).startsWith("-")) {
      String option = words.get(next);
      OptionSpec known = command.getCommandSpec().findOption(option);
      boolean isAlone = known == null ? isComplete(option) : known.arity().min() == 0;
      if (option.equals("--") || (known != null && (known.usageHelp() || known.versionHelp()))) {
        return words.size();
      }
      next += isAlone ? 1 : 2;
    }
    return next;
  }

  /// Only an option can be a flag: neither an argument, nor the value of an option, nor a word
  /// after `--`.
  private static void addWithoutFlagValues(
      CommandSpec command, Iterator<String> words, List<String> adapted) {
    int endpointsAt = -1;
    while (words.hasNext()) {
      String word = words.next();
      if (word.startsWith("-") && EtcdctlOptions.isIgnored(word.split("=", 2)[0], command)) {
        if (!isComplete(word) && words.hasNext()) {
          words.next();
        }
        continue;
      }
      if (word.startsWith(ENDPOINTS + "=") || (word.equals(ENDPOINTS) && words.hasNext())) {
        if (endpointsAt >= 0) {
          String more = word.equals(ENDPOINTS) ? words.next() : word.split("=", 2)[1];
          adapted.set(endpointsAt, adapted.get(endpointsAt) + "," + more);
          continue;
        } else if (command.optionsMap().containsKey(ENDPOINTS)) {
          endpointsAt = adapted.size() + (word.equals(ENDPOINTS) ? 1 : 0);
        }
      }
      flag(command, word).forEach(adapted::add);
      OptionSpec option = command.optionsMap().get(word);
      if (word.equals("--")) {
        words.forEachRemaining(adapted::add);
      } else if (option != null && option.arity().min() > 0 && words.hasNext()) {
        adapted.add(words.next());
      }
    }
  }

  private static Stream<String> flag(CommandSpec command, String word) {
    String name = word.replaceFirst("(?i)=(true|t|1|false|f|0)$", "");
    OptionSpec option = command.optionsMap().get(name);
    if (name.equals(word) || option == null || option.arity().max() > 0) {
      return Stream.of(word);
    }
    return word.matches("(?i).*=(true|t|1)") ? Stream.of(name) : Stream.empty();
  }
}
