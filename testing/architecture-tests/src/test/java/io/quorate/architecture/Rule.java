package io.quorate.architecture;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Names that classes must not use.
///
/// @param forbids of a name as [ReferencedNames] writes it
record Rule(Predicate<String> forbids) {
  /// The packages that a deterministic state machine may use, without the members in `IMPURE`. They
  /// contain no clock, thread, file, socket, logger or reflection.
  private static final Set<String> PURE_PACKAGES =
      Set.of(
          "java.lang",
          "java.lang.invoke",
          "java.lang.runtime",
          "java.nio",
          "java.nio.charset",
          "java.util",
          "java.util.function",
          "java.util.stream",
          "java.util.zip",
          "org.apiguardian.api",
          "org.jspecify.annotations");

  private static final Set<String> PURE_TYPES = Set.of("java.time.Duration");

  private static final Pattern IMPURE =
      Pattern.compile(
          String.join(
              "|",
              // other threads
              "synchronized|volatile",
              "java\\.lang\\.(Thread|ThreadGroup|(Inheritable)?ThreadLocal|ScopedValue)([$#].*)?",
              "java\\.lang\\.Object#(wait|notify|notifyAll)",
              "java\\.util\\.(Timer|TimerTask)(#.*)?",
              ".*#(parallel|parallelStream|parallelSort|parallelPrefix|parallelSetAll)",
              // the machine around
              "java\\.lang\\.(Runtime|Process|ProcessBuilder|ProcessHandle|ClassLoader)([$#].*)?",
              "java\\.lang\\.System#(?!arraycopy$).*",
              "java\\.lang\\.Class#(forName|getResource.*)",
              "java\\.util\\.(Date|GregorianCalendar|Calendar|TimeZone|Locale|Currency)([$#].*)?",
              "java\\.util\\.(Scanner|ServiceLoader|ResourceBundle)([$#].*)?",
              "io\\.quorate\\.bytes\\.system\\..*",
              // chance
              "java\\.lang\\.(Math|StrictMath)#random",
              "java\\.util\\.(Random|SplittableRandom)([$#].*)?",
              "java\\.util\\.UUID#randomUUID",
              "java\\.util\\.Collections#shuffle",
              // order or numbers that differ from run to run
              "java\\.lang\\.Object#(hashCode|toString)",
              "java\\.util\\.(HashMap|HashSet|Hashtable|IdentityHashMap|WeakHashMap)([$#].*)?",
              "java\\.util\\.(Set|Map)#(of|ofEntries|copyOf)",
              "java\\.util\\.stream\\.Collectors#(toSet|toUnmodifiableSet|toMap|toUnmodifiableMap"
                  + "|groupingBy|partitioningBy|groupingByConcurrent|toConcurrentMap)"));

  /// The rule for deterministic state machines. Other rules check dependencies on types of this
  /// project.
  static final Rule PURE = new Rule(Rule::isImpure);

  /// A rule against everything in these packages and below.
  static Rule against(String... packages) {
    return new Rule(
        name -> Set.of(packages).stream().anyMatch(each -> name.startsWith(each + ".")));
  }

  /// One line for each forbidden name of each class.
  List<String> violations(List<Path> classFiles) {
    return classFiles.stream()
        .flatMap(file ->
            violations(Project.bytes(file)).stream()
                .map(name -> "%s names %s".formatted(Project.ROOT.relativize(file), name)))
        .toList();
  }

  /// The forbidden names of one class.
  List<String> violations(byte[] classFile) {
    return ReferencedNames.of(classFile).stream().filter(forbids).toList();
  }

  private static boolean isImpure(String name) {
    if (IMPURE.matcher(name).matches()) {
      return true;
    }
    String type = name.replaceFirst("#.*", "");
    int dot = type.lastIndexOf('.');
    return dot > 0
        && !type.startsWith("io.quorate.")
        && !PURE_PACKAGES.contains(type.substring(0, dot))
        && !PURE_TYPES.contains(type);
  }
}
