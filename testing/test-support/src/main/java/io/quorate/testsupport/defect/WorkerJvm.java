package io.quorate.testsupport.defect;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/// A child JVM that runs simulations with one planted defect after the other ([DefectAgent]). Other
/// tests never see a defect, and a run that hangs can be killed.
final class WorkerJvm implements AutoCloseable {
  /// The prefix that tells a response from the JVM's own output.
  static final String RESPONSE = "response\t";

  private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(2);

  /// @param failure the broken rule with its details, empty if the run has passed
  /// @param cpu of the thread that simulates, which leaves out the JIT compiler
  record Run(String failure, Duration cpu) {
    String brokenRule() {
      return failure.split(":", 2)[0];
    }
  }

  private final Process process;
  private final Writer requests;
  private final BufferedReader responses;

  /// @param folder for the agent's jar
  WorkerJvm(Class<? extends DefectSimulation> simulation, Path folder) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> !option.startsWith("-agentlib") && !option.startsWith("-javaagent"))
        .forEach(command::add);
    System.getProperties().stringPropertyNames().stream()
        .filter(name -> name.startsWith("quorate."))
        .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
    command.add("-javaagent:" + agentJar(folder));
    command.addAll(List.of("-cp", DefectCompiler.classPath()));
    command.addAll(List.of(DefectAgent.class.getName(), simulation.getName()));
    this.process = new ProcessBuilder(command).redirectErrorStream(true).start();
    this.requests = process.outputWriter(StandardCharsets.UTF_8);
    this.responses = process.inputReader(StandardCharsets.UTF_8);
  }

  /// A jar with only a manifest. The agent's class is on the class path.
  private static Path agentJar(Path folder) throws IOException {
    Manifest manifest = new Manifest();
    Attributes attributes = manifest.getMainAttributes();
    attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    attributes.putValue("Premain-Class", DefectAgent.class.getName());
    attributes.putValue("Can-Redefine-Classes", "true");
    Path jar = Files.createTempFile(folder, "agent", ".jar");
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    return jar;
  }

  /// @param classes the folder with the output of [DefectCompiler]
  void plant(PlantedDefect defect, String variant, Path classes) throws IOException {
    String refusal = ask(DefectAgent.PLANT, defect.name(), variant, classes.toString());
    if (!refusal.isEmpty()) {
      throw new AssertionError(
          "'%s' must keep the classes, fields, methods and lambdas of its source: %s"
              .formatted(defect.name(), refusal));
    }
  }

  /// Removes the defect. Later runs use the same simulation.
  void removeDefect() throws IOException {
    ask(DefectAgent.REMOVE);
  }

  Run run(long seed) throws IOException {
    String[] response = ask(DefectAgent.RUN, String.valueOf(seed)).split("\t", 2);
    return new Run(response[1], Duration.ofNanos(Long.parseLong(response[0])));
  }

  private String ask(String... request) throws IOException {
    CompletableFuture<Boolean> isLate =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, REQUEST_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    CompletableFuture<Void> kill = isLate.thenRun(process::destroyForcibly);
    try {
      requests.write(String.join("\t", request) + "\n");
      requests.flush();
      StringBuilder output = new StringBuilder();
      for (String line = responses.readLine(); line != null; line = responses.readLine()) {
        if (line.startsWith(RESPONSE)) {
          return line.substring(RESPONSE.length());
        }
        output.append('\n').append(line);
      }
      throw new IOException("the worker has ended" + output);
    } catch (IOException e) {
      String problem = isLate.isDone() ? "no response within " + REQUEST_TIMEOUT : e.getMessage();
      throw new IOException(String.join(" ", request) + ": " + problem, e);
    } finally {
      kill.cancel(false);
      isLate.cancel(false);
    }
  }

  boolean isAlive() {
    return process.isAlive();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
