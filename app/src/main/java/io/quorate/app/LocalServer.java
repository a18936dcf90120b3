package io.quorate.app;

import io.quorate.server.flags.EtcdFlag;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.FlagParser;
import io.quorate.server.flags.Invocation;
import io.quorate.server.flags.ServerFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A server on this machine, as `/proc` shows it. Other systems than Linux show none.
///
/// @param process its folder in `/proc`
/// @param java the options of the JVM
/// @param flags as the server has read them
record LocalServer(Path process, List<String> java, ServerFlags flags) {
  private static final Path PROCESSES = Path.of("/proc");

  /// How a server is started without the launcher, and by the launchers up to release 0.6.
  private static final List<String> AS_COMMAND = List.of(Main.class.getName(), ServerCommand.NAME);

  LocalServer {
    java = List.copyOf(java);
  }

  /// The servers that have one of these ports for clients.
  static List<LocalServer> withPorts(Collection<Integer> ports) {
    return ProcessHandle.allProcesses()
        .map(process -> PROCESSES.resolve(Long.toString(process.pid())))
        .flatMap(process -> of(process).stream())
        .filter(server ->
            ports.stream()
                .anyMatch(port ->
                    server.flags.text(EtcdFlag.LISTEN_CLIENT_URLS).matches(".*:" + port + "\\b.*")))
        .toList();
  }

  /// Absent if the process is no server, or belongs to another user.
  static Optional<LocalServer> of(Path process) {
    try {
      List<String> words = words(process.resolve("cmdline"));
      List<String> entry =
          words.contains(ServerMain.class.getName())
              ? List.of(ServerMain.class.getName())
              : AS_COMMAND;
      int main = Collections.indexOfSubList(words, entry);
      // Programs such as jcmd and pgrep name the class, too.
      if (main < 1 || !words.getFirst().endsWith("java")) {
        return Optional.empty();
      }
      Map<String, String> environment = new HashMap<>();
      for (String variable : words(process.resolve("environ"))) {
        int equals = variable.indexOf('=');
        if (equals > 0) {
          environment.put(variable.substring(0, equals), variable.substring(equals + 1));
        }
      }
      return FlagParser.parse(words.subList(main + entry.size(), words.size()), environment)
              instanceof Invocation.Serve serve
          ? Optional.of(new LocalServer(process, words.subList(1, main), serve.flags()))
          : Optional.empty();
    } catch (IOException | FlagException _) {
      return Optional.empty(); // it has ended, may not be read, or stops at once
    }
  }

  /// Each word ends with a zero byte.
  private static List<String> words(Path file) throws IOException {
    return Files.readString(file).replace('\0', '\n').lines().toList();
  }

  /// The settings that differ from their defaults, without secrets.
  String settings() {
    List<String> lines = new ArrayList<>();
    java.stream().filter(option -> option.startsWith("-X")).forEach(lines::add);
    Arrays.stream(EtcdFlag.values())
        .filter(flags::isGiven)
        .map(flag -> "--%s=%s".formatted(flag.flagName(), Redaction.of(flag, flags.text(flag))))
        .forEach(lines::add);
    return String.join("\n", lines) + "\n";
  }

  /// The files with its log: those in its flags, and those to which its output was redirected.
  List<Path> logs() {
    Stream<Path> named =
        Stream.of(flags.text(EtcdFlag.LOG_OUTPUTS).split(",", -1))
            .map(file -> process.resolve("cwd").resolve(file));
    Stream<Path> redirected = Stream.of("fd/1", "fd/2").map(process::resolve);
    return Stream.concat(named, redirected)
        .filter(Files::isRegularFile)
        .flatMap(file -> real(file).stream())
        .distinct()
        .toList();
  }

  private static Optional<Path> real(Path file) {
    try {
      return Optional.of(file.toRealPath());
    } catch (IOException _) {
      return Optional.empty(); // deleted since
    }
  }
}
