package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Forbidden dependencies of modules, checked on their class files.
class ClassRulesTest {
  private static final Rule NO_PROTOCOL_BUFFERS =
      Rule.against("com.google.protobuf", "io.grpc", "io.quorate.api");

  private static final Rule BYTES_ONLY =
      Rule.against("io.quorate.protocol", "io.quorate.runtime", "io.quorate.kv", "io.quorate.api");

  /// Other threads write and evict the pages of the keys, which changes no result.
  @ParameterizedTest
  @ValueSource(strings = {"protocol", "kv"})
  void protocol_and_kv_use_no_clock_thread_file_socket_logger_or_randomness(String module) {
    assertThat(Rule.PURE.violations(Project.classFiles(module)))
        .allMatch(
            each -> each.matches(".*/kv/mvcc/(NodeRef|KeyTree|KeyTail)\\.class names volatile"));
  }

  @ParameterizedTest
  @MethodSource("coreModules")
  void the_core_knows_neither_protocol_buffers_nor_grpc(String module) {
    assertThat(NO_PROTOCOL_BUFFERS.violations(Project.classFiles(module))).isEmpty();
  }

  /// The simulator and the checker, too, must not depend on how clients encode their requests.
  static List<String> coreModules() {
    return Project.shippedModules().stream()
        .filter(module ->
            Project.folder(module).getParent().endsWith("core")
                || Set.of("simulator", "checker").contains(module))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"bytes", "wal", "net"})
  void log_and_network_do_not_depend_on_protocols(String module) {
    assertThat(BYTES_ONLY.violations(Project.classFiles(module))).isEmpty();
  }

  /// Commands print by `Subcommand.out`, which escapes what comes from outside. The server has one
  /// message for a terminal.
  @Test
  void only_entry_points_use_standard_output() {
    Rule rule = new Rule(Set.of("java.lang.System#out", "java.lang.System#err")::contains);
    List<Path> commands =
        Stream.of(
                "app", "cli", "migrate", "check", "simulate", "verify", "bench", "server-simulator")
            .flatMap(module -> Project.classFiles(module).stream())
            .toList();
    assertThat(rule.violations(commands))
        .isNotEmpty()
        .allMatch(offence -> offence.matches(".*/(Main|ServerMain)\\.class .*"));
  }

  // ---- the rules find what they look for

  /// Everything that a pure module must not do.
  @SuppressWarnings("unused")
  private static final class Impure {
    private volatile boolean flag;
    private final AtomicLong shared = new AtomicLong();
    private final Map<String, String> table = new HashMap<>();

    synchronized long clock() {
      return System.nanoTime() + System.currentTimeMillis() + System.identityHashCode(this);
    }

    Supplier<java.time.Instant> clockByReference() {
      return java.time.Instant::now;
    }

    void threads() {
      synchronized (table) {
        Thread.ofVirtual().start(() -> List.of(1).parallelStream().forEach(_ -> {}));
      }
    }

    double chance() {
      return Math.random()
          + new java.util.Random().nextDouble()
          + new java.util.SplittableRandom().nextDouble()
          + java.util.concurrent.ThreadLocalRandom.current().nextDouble()
          + java.util.random.RandomGenerator.getDefault().nextDouble()
          + new java.security.SecureRandom().nextDouble()
          + java.util.UUID.randomUUID().hashCode();
    }

    void surroundings() throws IOException {
      java.nio.file.Files.delete(java.nio.file.Path.of("file"));
      java.nio.channels.FileChannel.open(java.nio.file.Path.of("file")).close();
      new java.net.Socket().close();
      System.out.println(System.getenv("HOME"));
      System.getLogger("log").log(System.Logger.Level.INFO, "words");
      Runtime.getRuntime().gc();
    }

    Object orders() {
      return List.of(
          Set.of(1),
          Map.of(1, 2),
          Set.copyOf(List.of(1)),
          Map.copyOf(table),
          List.of(1).stream().collect(java.util.stream.Collectors.toSet()));
    }
  }

  /// What a pure module does all day.
  @SuppressWarnings("unused")
  private record Pure(String name, List<Long> numbers, java.time.Duration timeout) {
    private enum Kind {
      ONE
    }

    String all(Kind kind) {
      byte[] copy = new byte[3];
      System.arraycopy(new byte[] {1, 2, 3}, 0, copy, 0, 3);
      Map<Long, String> table = new java.util.TreeMap<>();
      numbers.forEach(number -> table.put(number, "%d of %s".formatted(number, name)));
      return switch (kind) {
        case ONE -> table.keySet().stream().map(Objects::toString).toList() + name + copy[0];
      };
    }
  }

  @Test
  void a_pure_class_has_no_violations() {
    assertThat(Rule.PURE.violations(classFile(Pure.class))).isEmpty();
  }

  @Test
  void an_impure_class_has_violations() {
    assertThat(Rule.PURE.violations(classFile(Impure.class)))
        .contains(
            "synchronized",
            "volatile",
            "java.io.IOException",
            "java.io.PrintStream#println",
            "java.lang.Math#random",
            "java.lang.Runtime#getRuntime",
            "java.lang.System#currentTimeMillis",
            "java.lang.System#getLogger",
            "java.lang.System#getenv",
            "java.lang.System#identityHashCode",
            "java.lang.System#nanoTime",
            "java.lang.System#out",
            "java.lang.Thread$Builder$OfVirtual#start",
            "java.lang.Thread#ofVirtual",
            "java.net.Socket",
            "java.nio.channels.FileChannel#open",
            "java.nio.file.Files#delete",
            "java.security.SecureRandom",
            "java.time.Instant#now",
            "java.util.HashMap",
            "java.util.List#parallelStream",
            "java.util.Map#copyOf",
            "java.util.Map#of",
            "java.util.Random",
            "java.util.Set#copyOf",
            "java.util.Set#of",
            "java.util.SplittableRandom",
            "java.util.UUID#randomUUID",
            "java.util.concurrent.ThreadLocalRandom#current",
            "java.util.concurrent.atomic.AtomicLong",
            "java.util.random.RandomGenerator#getDefault",
            "java.util.stream.Collectors#toSet")
        .doesNotContain("java.util.List#of", "java.lang.Object#<init>");
  }

  @Test
  void a_package_is_forbidden_with_all_below_and_not_with_its_namesakes() {
    Rule rule = Rule.against("java.util.concurrent");
    assertThat(rule.violations(classFile(Impure.class)))
        .contains("java.util.concurrent.atomic.AtomicLong")
        .doesNotContain("java.util.Random");
    assertThat(Rule.against("java.util.con").violations(classFile(Impure.class))).isEmpty();
  }

  private static byte[] classFile(Class<?> type) {
    String file = type.getName().replaceFirst(".*\\.", "") + ".class";
    try (InputStream in = Objects.requireNonNull(type.getResourceAsStream(file))) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
