package io.quorate.testsupport.defect;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The program of a [WorkerJvm]. It plants a defect by redefining loaded classes, so that all other
/// code stays JIT-compiled from one defect to the next.
///
/// Each line of the standard input is a request with tab-separated fields, and gets one line as its
/// response.
public final class DefectAgent {
  /// With the defect's name, the variant and the folder of its classes. The response is empty, or
  /// the reason why the JVM refuses the classes.
  static final String PLANT = "plant";

  /// With a seed. The response has the nanoseconds of CPU and the broken rule.
  static final String RUN = "run";

  /// Restores the original classes.
  static final String REMOVE = "remove";

  private static @Nullable Instrumentation instrumentation;

  private final DefectSimulation simulation;
  private final List<ClassDefinition> originals = new ArrayList<>();
  private @Nullable LongFunction<String> runs;

  private DefectAgent(DefectSimulation simulation) {
    this.simulation = simulation;
  }

  /// The JVM calls this method before [#main].
  public static void premain(String options, Instrumentation given) {
    instrumentation = given;
  }

  /// @param args the name of a [DefectSimulation]
  public static void main(String[] args) throws Exception {
    PrintStream responses = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    System.setOut(System.err);
    DefectAgent agent =
        new DefectAgent(
            Class.forName(args[0])
                .asSubclass(DefectSimulation.class)
                .getConstructor()
                .newInstance());
    BufferedReader requests =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = requests.readLine(); line != null; line = requests.readLine()) {
      responses.println(WorkerJvm.RESPONSE + agent.respond(line.split("\t", -1)));
    }
    System.exit(0);
  }

  private String respond(String[] request) throws Exception {
    return switch (request[0]) {
      case PLANT -> plant(PlantedDefect.named(request[1]), request[2], Path.of(request[3]));
      case RUN -> run(Long.parseLong(request[1]));
      case REMOVE -> remove();
      default -> throw new IllegalArgumentException(request[0]);
    };
  }

  private String plant(PlantedDefect defect, String variant, Path folder)
      throws IOException, ClassNotFoundException, UnmodifiableClassException {
    List<ClassDefinition> patched = new ArrayList<>();
    for (Path file : classFiles(folder)) {
      String resource = folder.relativize(file).toString();
      try (InputStream in = ClassLoader.getSystemResourceAsStream(resource)) {
        if (in == null) {
          return "it adds " + resource;
        }
        byte[] original = in.readAllBytes();
        byte[] changed = Files.readAllBytes(file);
        if (!Arrays.equals(original, changed)) {
          // Initialised now, so that a defect cannot leave its values in static fields.
          Class<?> type = Class.forName(resource.replace(".class", "").replace('/', '.'));
          originals.add(new ClassDefinition(type, original));
          patched.add(new ClassDefinition(type, changed));
        }
      }
    }
    try {
      redefine(patched);
    } catch (UnsupportedOperationException e) {
      return e.toString();
    }
    runs = simulation.runs(defect, variant);
    return "";
  }

  private static List<Path> classFiles(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.toString().endsWith(".class")).toList();
    }
  }

  private String remove() throws ClassNotFoundException, UnmodifiableClassException {
    redefine(originals);
    originals.clear();
    return "";
  }

  private static void redefine(List<ClassDefinition> classes)
      throws ClassNotFoundException, UnmodifiableClassException {
    Objects.requireNonNull(instrumentation)
        .redefineClasses(classes.toArray(ClassDefinition[]::new));
  }

  private String run(long seed) {
    long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    String rule;
    try {
      rule = Objects.requireNonNull(runs).apply(seed);
    } catch (RuntimeException | Error e) {
      rule = e.getClass().getSimpleName() + ": " + e.getMessage();
    }
    long cpu = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start;
    return cpu + "\t" + rule.replaceAll("\\R", " ");
  }
}
