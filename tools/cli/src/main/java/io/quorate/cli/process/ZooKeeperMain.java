package io.quorate.cli.process;

import ch.qos.logback.classic.Level;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts a server of ZooKeeper with etcd's flags, so that it can be used as any other server. Its
/// classes must be in the class path.
public final class ZooKeeperMain {
  /// One port for each server, for its votes.
  private static final String ELECTION_PORTS = "--election-ports";

  /// The libraries that a server needs.
  private static final List<String> NEEDED =
      List.of("zookeeper", "zookeeper-jute", "metrics-core", "snappy-java");

  /// The memory that ZooKeeper's own script allows.
  private static final String HEAP = "-Xmx1000m";

  private ZooKeeperMain() {}

  /// The command that starts a server. It also needs [#flags].
  ///
  /// @param folder that contains the libraries of a release, such as Maven's local repository
  /// @throws IllegalArgumentException if one is missing
  public static List<String> command(Path folder) {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        HEAP,
        "-cp",
        classPath(folder) + File.pathSeparator + System.getProperty("java.class.path"),
        ZooKeeperMain.class.getName());
  }

  /// What all servers of a cluster need besides etcd's flags.
  ///
  /// @param electionPorts a free port for each server
  public static List<String> flags(List<Integer> electionPorts) {
    return List.of(
        ELECTION_PORTS,
        electionPorts.stream().map(String::valueOf).collect(Collectors.joining(",")));
  }

  /// @param arguments flags, each followed by its value
  public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
    Map<String, String> flags = new HashMap<>();
    for (int i = 0; i + 1 < arguments.length; i += 2) {
      flags.put(arguments[i], arguments[i + 1]);
    }
    Path data = Files.createDirectories(Path.of(value(flags, "--data-dir")));
    List<String> lines =
        new ArrayList<>(
            List.of(
                "tickTime=500",
                "initLimit=40",
                "syncLimit=10",
                "admin.enableServer=false",
                "dataDir=" + data.toAbsolutePath(),
                "clientPortAddress=127.0.0.1",
                "clientPort=" + URI.create(value(flags, "--listen-client-urls")).getPort()));
    String[] members = value(flags, "--initial-cluster").split(",", -1);
    String[] electionPorts = value(flags, ELECTION_PORTS).split(",", -1);
    for (int i = 0; i < members.length; i++) {
      String[] member = members[i].split("=", 2);
      if (member[0].equals(value(flags, "--name"))) {
        Files.writeString(data.resolve("myid"), String.valueOf(i + 1));
      }
      lines.add(
          "server.%d=127.0.0.1:%d:%s"
              .formatted(i + 1, URI.create(member[1]).getPort(), electionPorts[i]));
    }
    Path settings = Files.write(data.resolve("zoo.cfg"), lines);
    if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)
        instanceof ch.qos.logback.classic.Logger root) {
      root.setLevel(Level.INFO);
    }
    Class.forName("org.apache.zookeeper.server.quorum.QuorumPeerMain")
        .getMethod("main", String[].class)
        .invoke(null, (Object) new String[] {settings.toString()});
  }

  private static String value(Map<String, String> flags, String name) {
    return Optional.ofNullable(flags.get(name))
        .orElseThrow(() -> new IllegalArgumentException(name + " is missing"));
  }

  /// The newest of each needed library.
  private static String classPath(Path folder) {
    try (Stream<Path> files = Files.walk(folder)) {
      List<Path> jars =
          files.filter(file -> file.toString().endsWith(".jar")).sorted().toList().reversed();
      return String.join(
          File.pathSeparator, NEEDED.stream().map(name -> find(name, jars, folder)).toList());
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read " + folder, e);
    }
  }

  private static String find(String name, List<Path> jars, Path folder) {
    return jars.stream()
        .filter(jar -> jar.getFileName().toString().matches(name + "-[0-9][0-9.]*\\.jar"))
        .map(Path::toString)
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("there is no %s.jar in %s".formatted(name, folder)));
  }
}
