package io.quorate.bench.load;

import io.quorate.cli.Json;
import io.quorate.cli.process.Quorate;
import io.quorate.testkit.CheckFailedException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A load generator in a separate process. It runs for all rounds of a comparison, so that its JVM
/// warms up only once, and idles between the rounds.
public final class LoadProcess implements AutoCloseable {
  private final Path errors;
  private final Process process;
  private final BufferedReader answers;
  private final PrintWriter demands;

  /// @param errors a file for the error output of the process
  private LoadProcess(Path errors, Process process) {
    this.errors = errors;
    this.process = process;
    this.answers = process.inputReader(StandardCharsets.UTF_8);
    this.demands = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
  }

  /// Starts the process and waits for the end of its warm-up.
  public static LoadProcess warm(List<String> arguments, Path errors) {
    List<String> onDemand = new ArrayList<>(arguments);
    onDemand.add("--on-demand");
    try {
      Process process = Quorate.process(Quorate.command(onDemand)).errorsTo(errors).start();
      LoadProcess load = new LoadProcess(errors, process);
      String answer = load.answer();
      if (!answer.equals("ready")) {
        throw load.failed(answer);
      }
      return load;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start the load generator", e);
    }
  }

  /// Makes one measurement.
  @FunctionalInterface
  public interface Measurement<T> {
    T measure() throws InterruptedException;
  }

  /// The other side: measures once for each line of standard input.
  static int serve(PrintWriter out, Measurement<LoadReport> load)
      throws IOException, InterruptedException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    out.println("ready");
    while (in.readLine() != null) {
      out.println(Json.line(load.measure()));
    }
    return 0;
  }

  public LoadReport measure() {
    demands.println();
    return Json.read(answer(), LoadReport.class);
  }

  private String answer() {
    try {
      String line = answers.readLine();
      if (line == null) {
        throw failed("the process has ended");
      }
      return line;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private CheckFailedException failed(String how) {
    try {
      return new CheckFailedException(
          "the load generator failed: " + how, Files.readString(errors).strip());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
