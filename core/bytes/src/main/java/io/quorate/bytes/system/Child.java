package io.quorate.bytes.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Describes a child process, and then starts it or runs it to its end, once.
///
/// Standard error goes with standard output unless it has a target of its own, so that no unread
/// pipe blocks the child.
public final class Child {
  /// What Java says about a program that cannot be started, around the reason.
  private static final Pattern START_ERROR =
      Pattern.compile("^.* error[:=] ?\\d+[, (]+(.*?)\\)? *$");

  /// How a child has ended.
  ///
  /// @param errors empty without [Child#separateErrors]
  public record Result(int exitCode, String output, String errors) {}

  private final ProcessBuilder builder;
  private String input = "";
  private Duration timeout = Duration.ofNanos(Long.MAX_VALUE);

  private Child(List<String> command) {
    this.builder = new ProcessBuilder(new ArrayList<>(command)).redirectErrorStream(true);
  }

  public static Child of(List<String> command) {
    return new Child(command);
  }

  public static Child of(String... command) {
    return of(List.of(command));
  }

  /// A JVM like this one, with the same class path.
  ///
  /// @param arguments options of the JVM, the main class, and its arguments
  public static Child java(String... arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return of(java, "-cp", System.getProperty("java.class.path")).arguments(arguments);
  }

  /// Appends arguments to the command.
  public Child arguments(String... arguments) {
    builder.command().addAll(List.of(arguments));
    return this;
  }

  /// Prepends a program that executes the command, such as `nohup`.
  public Child under(String... wrapper) {
    builder.command().addAll(0, List.of(wrapper));
    return this;
  }

  public Child in(Path directory) {
    builder.directory(directory.toFile());
    return this;
  }

  public Child variable(String name, String value) {
    return variables(Map.of(name, value));
  }

  public Child variables(Map<String, String> variables) {
    builder.environment().putAll(variables);
    return this;
  }

  public Child withoutVariables(Predicate<String> names) {
    builder.environment().keySet().removeIf(names);
    return this;
  }

  /// Lets [#start] write the output to an emptied file.
  public Child log(Path file) {
    return outputTo(Redirect.to(file.toFile()));
  }

  /// Lets [#start] append the output to a file, for a child that is restarted.
  public Child appendLog(Path file) {
    return outputTo(Redirect.appendTo(file.toFile()));
  }

  public Child outputTo(Redirect target) {
    builder.redirectOutput(target);
    return this;
  }

  public Child errorsTo(Redirect target) {
    builder.redirectErrorStream(false).redirectError(target);
    return this;
  }

  public Child errorsTo(Path file) {
    return errorsTo(Redirect.to(file.toFile()));
  }

  public Child separateErrors() {
    return errorsTo(Redirect.PIPE);
  }

  /// The standard input for [#run].
  public Child input(String text) {
    input = text;
    return this;
  }

  /// The time limit of [#run].
  public Child within(Duration limit) {
    timeout = limit;
    return this;
  }

  /// Starts the child. The caller has to end it.
  public Process start() throws IOException {
    try {
      return builder.start();
    } catch (IOException e) {
      String reason = START_ERROR.matcher(String.valueOf(e.getMessage())).replaceFirst("$1");
      throw new IOException("cannot run '%s': %s".formatted(builder.command().get(0), reason), e);
    }
  }

  /// Runs the child to its end. Its streams are temporary files, because a read from a pipe has no
  /// timeout, and waits for all descendants.
  ///
  /// @throws IOException also after the time limit or an interrupt, which stays set. The child and
  ///   its descendants are killed then
  public Result run() throws IOException {
    Path folder = Files.createTempDirectory("quorate-child");
    Path in = folder.resolve("in");
    Path out = folder.resolve("out");
    Path errors = folder.resolve("errors");
    try {
      builder.redirectInput(Files.writeString(in, input).toFile());
      if (builder.redirectError().equals(Redirect.PIPE)) {
        builder.redirectError(errors.toFile());
      }
      Process process = log(out).start();
      if (!awaitOrKill(process)) {
        throw new IOException(
            "'%s' did not end within %d s:%n%s%s"
                .formatted(this, timeout.toSeconds(), text(out), text(errors)));
      }
      return new Result(process.exitValue(), text(out), text(errors));
    } finally {
      for (Path path : List.of(in, out, errors, folder)) {
        Files.deleteIfExists(path);
      }
    }
  }

  /// As [#run], for a child that must succeed.
  ///
  /// @return its output
  /// @throws IOException with the output, if the exit code is not 0
  public String runChecked() throws IOException {
    Result result = run();
    if (result.exitCode() != 0) {
      throw new IOException(
          "'%s' failed with exit code %d:%n%s%s"
              .formatted(this, result.exitCode(), result.output(), result.errors()));
    }
    return result.output();
  }

  /// Runs the child to its end with the standard streams of this process. An interrupt of this
  /// thread is passed on as SIGTERM.
  ///
  /// @return its exit code
  public int runAttached() throws IOException {
    builder.redirectErrorStream(false).inheritIO();
    Process process = start();
    while (true) {
      try {
        return process.waitFor();
      } catch (InterruptedException e) {
        process.destroy();
      }
    }
  }

  /// Sends a signal by name, such as `STOP`, unless the process has ended.
  public static void signal(Process process, String name) throws IOException {
    of("kill", "-" + name, Long.toString(process.pid()))
        .errorsTo(Redirect.INHERIT)
        .start()
        .onExit()
        .join();
  }

  private boolean awaitOrKill(Process process) throws InterruptedIOException {
    try {
      return process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("'%s' was interrupted".formatted(this));
    } finally {
      if (process.isAlive()) {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
      }
    }
  }

  /// Unlike [Files#readString(Path)], accepts malformed text.
  private static String text(Path file) throws IOException {
    return Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
  }

  @Override
  public String toString() {
    return String.join(" ", builder.command());
  }
}
