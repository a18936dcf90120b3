package io.quorate.cli;

import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `--json` and `--write-out`, which choose the form of a command's result.
public final class OutputFlags {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Option(
      names = {"-w", "--write-out"},
      paramLabel = "FORM",
      defaultValue = "${env:ETCDCTL_WRITE_OUT:-simple}",
      completionCandidates = OutputForm.Names.class,
      description = "simple, table (for lists), json or fields (default: ${DEFAULT-VALUE}).")
  private String form = "simple";

  public OutputFlags() {}

  /// Whether `--json` is given. Commands for keys then print their own JSON, and not etcdctl's.
  boolean hasJsonFlag() {
    return json;
  }

  /// @throws ParameterException if there is no such form
  public OutputForm form() {
    List<String> words = new OutputForm.Names();
    if (!words.contains(form)) {
      throw new ParameterException(
          command.commandLine(),
          "--write-out '%s' is invalid: expected %s".formatted(form, String.join(", ", words)));
    }
    return json ? OutputForm.JSON : OutputForm.valueOf(form.toUpperCase(Locale.ROOT));
  }

  /// Prints a result in the chosen form.
  ///
  /// @param people prints the forms `simple` and `table`
  public <R> void print(R result, PrintWriter out, BiConsumer<R, PrintWriter> people) {
    switch (form()) {
      case SIMPLE, TABLE -> people.accept(result, out);
      case JSON -> Json.pretty(result).lines().forEach(out::println);
      case FIELDS -> Json.fields(result).forEach(out::println);
    }
  }

  /// As [#print], with JSON in one line.
  public <R> void printCompact(R result, PrintWriter out, BiConsumer<R, PrintWriter> people) {
    if (form() == OutputForm.JSON) {
      out.println(Json.line(result));
    } else {
      print(result, out, people);
    }
  }
}
