package io.quorate.architecture.surface;

import io.quorate.cli.OutputFailedException;
import io.quorate.cli.Unstable;
import io.quorate.server.ServerCommandLine;
import io.quorate.server.flags.EtcdFlag;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The command `quorate` and all below it, with their options and exit codes. Hidden commands and
/// options count only if the file lists them: these are former names, which stay valid. What is
/// [Unstable] does not count, so nothing that a release has promised can get that mark.
final class CommandSurface {
  private static final Pattern EXIT_CODES = Pattern.compile("Exit codes?:([^.]*)");
  private static final Pattern EXIT_CODE = Pattern.compile("(?<![\\w-])\\d{1,2}(?![\\w-])");

  private final Listing listing = new Listing();
  private final Listing known;

  private CommandSurface(Listing known) {
    this.known = known;
  }

  /// @param known what the file lists
  static Listing list(Listing known) {
    CommandSurface surface = new CommandSurface(known);
    Class<?> root = Classes.named("io.quorate.app.QuorateCommand").orElseThrow();
    surface.add("quorate", (CommandLine) Classes.call(root, "commandLine"));
    surface.addExitCodes("quorate", root);
    surface.addExitCodes("quorate", OutputFailedException.class);
    surface.addExitCodes("quorate server", ServerCommandLine.class);
    for (EtcdFlag flag : EtcdFlag.values()) {
      surface.listing.add(
          "quorate server",
          "--" + flag.flagName() + " " + flag.support().getClass().getSimpleName());
    }
    return surface.listing;
  }

  /// A class that decides about exit codes has each as a constant, and no other numbers.
  private void addExitCodes(String thing, Class<?> type) {
    for (Field constant : type.getDeclaredFields()) {
      if (constant.getType() == int.class && Modifier.isStatic(constant.getModifiers())) {
        listing.add(thing, "exit code " + Classes.value(constant));
      }
    }
  }

  private void add(String thing, CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    if (Unstable.marks(spec.usageMessage().header())
        || (spec.usageMessage().hidden() && !known.things().contains(thing))) {
      return;
    }
    listing.add(thing);
    for (OptionSpec option : spec.options()) {
      for (String name : option.names()) {
        String part = option.arity().max() == 0 ? name : name + " " + option.paramLabel();
        if (!Unstable.marks(option.description()) && (!option.hidden() || known.has(thing, part))) {
          listing.add(thing, part);
        }
      }
    }
    spec.positionalParameters()
        .forEach(each ->
            listing.add(thing, "argument %s %s".formatted(each.index(), each.paramLabel())));
    String help =
        String.join(" ", spec.usageMessage().description())
            + " "
            + String.join(" ", spec.usageMessage().footer());
    EXIT_CODES
        .matcher(help)
        .results()
        .flatMap(codes -> EXIT_CODE.matcher(codes.group(1)).results())
        .map(MatchResult::group)
        .forEach(code -> listing.add(thing, "exit code " + code));
    command.getSubcommands().forEach((name, each) -> add(thing + " " + name, each));
  }
}
