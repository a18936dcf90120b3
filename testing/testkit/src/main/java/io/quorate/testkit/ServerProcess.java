package io.quorate.testkit;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.system.Child;
import io.quorate.client.Endpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// A server process. After its end it can be started again with the same data.
@API(status = STABLE)
public final class ServerProcess {
  private static final int LAST_LINES = 15;

  /// How long a server may take to end, on a machine that has much else to do.
  private static final Duration END_MAX = Duration.ofMinutes(3);

  /// Identifies a server on this machine.
  ///
  /// @param peerPort where it listens for peers
  /// @param advertisedPeerPort where the others reach it: the same port, or that of a proxy
  record NodeAddress(
      Path folder, String name, int clientPort, int peerPort, int advertisedPeerPort) {
    String peerUrl() {
      return url(advertisedPeerPort);
    }
  }

  private final NodeAddress address;
  private final List<String> command;
  private final List<String> flags = new ArrayList<>();
  private @Nullable Process process;

  /// @param command the command that starts a server and accepts etcd's flags, or a
  ///   [CommandTemplate]
  ServerProcess(
      NodeAddress place, String initialCluster, List<String> command, List<String> moreFlags) {
    this.address = place;
    this.command = List.copyOf(command);
    String clientUrl = url(place.clientPort);
    addFlags("--name", place.name, "--data-dir", dataFolder().toString());
    addFlags("--listen-client-urls", clientUrl, "--advertise-client-urls", clientUrl);
    addFlags("--listen-peer-urls", url(place.peerPort));
    addFlags("--initial-advertise-peer-urls", peerUrl());
    addFlags("--initial-cluster", initialCluster, "--initial-cluster-token", "local");
    flags.addAll(moreFlags);
  }

  private ServerProcess(NodeAddress address, List<String> command, List<String> flags) {
    this.address = address;
    this.command = List.copyOf(command);
    this.flags.addAll(flags);
  }

  /// The same server, started by another command.
  ServerProcess withCommand(List<String> otherCommand) {
    return new ServerProcess(address, otherCommand, flags);
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  private void addFlags(String... more) {
    flags.addAll(List.of(more));
  }

  /// What starts the server, without its flags.
  public List<String> command() {
    return command;
  }

  /// The flags of the server.
  public List<String> flags() {
    return List.copyOf(flags);
  }

  NodeAddress address() {
    return address;
  }

  public String name() {
    return address.name;
  }

  /// The URL that the other nodes use.
  public String peerUrl() {
    return address.peerUrl();
  }

  public Endpoint endpoint() {
    return new Endpoint("127.0.0.1", address.clientPort);
  }

  public Path dataFolder() {
    return address.folder.resolve(address.name);
  }

  public Path log() {
    return address.folder.resolve(address.name + ".log");
  }

  public void start() {
    try {
      // The launcher must not start a build if a source file has changed.
      process =
          Child.of(CommandTemplate.fill(command, flags))
              .variable("QUORATE_BUILD", "no")
              .appendLog(log())
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + address.name, e);
    }
  }

  public boolean isAlive() {
    return process != null && process.isAlive();
  }

  /// @throws CheckFailedException with the exit code, if the process has ended by itself
  void requireAlive() {
    if (!isAlive()) {
      throw new CheckFailedException(
          "%s has ended with exit code %d".formatted(address.name, exitCode()));
    }
  }

  /// Whether this process has made a connection, which another one has accepted.
  boolean hasDialed(Socket accepted) {
    try {
      return isAlive() && SocketOwner.isOwner(pid(), accepted.getPort(), accepted.getLocalPort());
    } catch (IOException e) {
      return false; // The process has just ended.
    }
  }

  /// Sends SIGKILL and waits for the end.
  public void kill() {
    if (process != null) {
      process.destroyForcibly();
      exitCode();
    }
  }

  /// Sends SIGTERM and waits for the end.
  public void stop() {
    started().destroy();
    exitCode();
  }

  /// Sends a signal by name, such as `STOP`.
  public void signal(String signal) {
    try {
      Child.signal(started(), signal);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot send SIG" + signal, e);
    }
  }

  /// Waits for the end of the process.
  ///
  /// @throws CheckFailedException if it does not end within three minutes. It writes what its
  ///   threads do to its log before.
  public int exitCode() {
    try {
      if (started().waitFor(END_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
        return started().exitValue();
      }
      String lines = lastLogLines();
      signal("QUIT");
      throw new CheckFailedException(
          "%s has not ended within %d minutes; its log ends with"
              .formatted(address.name, END_MAX.toMinutes()),
          lines);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return -1;
    }
  }

  /// The processor time of the process since its start, in user and kernel mode, in steps of 10 ms.
  public Duration processorTime() {
    requireAlive();
    return started().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  /// The process, for measurements from outside.
  public long pid() {
    return started().pid();
  }

  /// The resident memory of the process. Unknown on systems without `/proc`.
  ///
  /// @deprecated read the metric `process_resident_memory_bytes`
  @Deprecated
  public OptionalLong residentBytes() {
    Path status = Path.of("/proc", Long.toString(pid()), "status");
    try {
      return Files.readAllLines(status).stream()
          .filter(line -> line.startsWith("VmRSS:"))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
          .findFirst();
    } catch (NoSuchFileException e) {
      return OptionalLong.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Process started() {
    return Optional.ofNullable(process)
        .orElseThrow(() -> new IllegalStateException(address.name + " was never started"));
  }

  /// The last lines of the node's log, with spaces instead of tabs.
  public String lastLogLines() {
    try {
      List<String> lines = Files.exists(log()) ? Files.readAllLines(log()) : List.of();
      List<String> last = lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size());
      return String.join("\n", last).replace('\t', ' ');
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
