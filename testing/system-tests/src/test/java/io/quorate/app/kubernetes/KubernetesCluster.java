package io.quorate.app.kubernetes;

import io.quorate.bytes.system.Child;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A control plane, CoreDNS, and a node `node-ZONE` with kubelet, kube-proxy and containerd in each
/// of three zones. It needs root, `.ci/install --campaign`, and the archive in `dist/target`.
///
/// The cluster's network has no link to the host's: tests reach it with [#inCluster] and
/// [#forward]. All its processes end with [#close], or with this JVM. Its folder keeps the logs;
/// those of containers, also of deleted ones, are in `pods`.
///
/// The default storage class has 30 local volumes on each node. Network policies are not enforced.
public final class KubernetesCluster implements AutoCloseable {
  /// Built from the Dockerfile, and present on each node.
  public static final String IMAGE = "quorate:test";

  public static final List<String> ZONES = List.of("a", "b", "c");

  private static final Path SCRIPT =
      Checkout.ROOT.resolve("testing/system-tests/src/test/kubernetes/bin/cluster");
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  private final Path folder;
  private final List<String> script;
  private final Process supervisor;

  private KubernetesCluster(Path folder) throws IOException {
    this.folder = folder;
    String path = KubernetesPrograms.folder() + ":" + System.getenv("PATH");
    this.script = List.of("env", "CLUSTER_FOLDER=" + folder, "PATH=" + path, SCRIPT.toString());
    // In a session of its own, the supervisor can clean up after a kill of this process group.
    this.supervisor = script("run").under("setsid").log(folder.resolve("cluster.log")).start();
  }

  /// Returns when pods can be scheduled on all nodes.
  ///
  /// @param folder must be empty or absent
  public static KubernetesCluster start(Path folder) throws IOException {
    String images = buildImages();
    KubernetesCluster cluster = new KubernetesCluster(Files.createDirectories(folder).toRealPath());
    try {
      cluster.boot(images);
      return cluster;
    } catch (IOException | RuntimeException e) {
      cluster.close();
      throw new IOException("Kubernetes did not start; its logs are in " + folder, e);
    }
  }

  private void boot(String images) throws IOException {
    awaitOutput(supervisor, folder.resolve("cluster.log"), "ready for nodes");
    for (String zone : ZONES) {
      script("start-node", zone).runChecked();
    }
    script("load", images).runChecked();
    for (String zone : ZONES) {
      script("await-node", zone).runChecked();
    }
    kubectl("wait", "--for=create", "serviceaccount/default");
  }

  private static String buildImages() throws IOException {
    Child build = Child.of(Checkout.ROOT.resolve(".ci/image").toString());
    return build.within(TIMEOUT).separateErrors().runChecked().strip();
  }

  /// Returns the stripped standard output.
  ///
  /// @throws IOException with all output, if the exit code is not 0
  public String kubectl(String... arguments) throws IOException {
    return command("kubectl", arguments).separateErrors().runChecked().strip();
  }

  /// As [#kubectl].
  public String helm(String... arguments) throws IOException {
    return command("helm", arguments).separateErrors().runChecked().strip();
  }

  /// A program that runs [#inCluster], in the root of the checkout. For calls that may fail, or
  /// have input: `command("helm", "install", ...).run()`.
  public Child command(String program, String... arguments) {
    return script("enter", program).arguments(arguments).in(Checkout.ROOT);
  }

  /// Wraps a command of the host, so that it reaches services and pods, and resolves names, like a
  /// pod of the namespace `default`. It has the host's files, and `KUBECONFIG` for this cluster.
  /// Such commands share one loopback interface, and survive the loss of any zone.
  public List<String> inCluster(List<String> command) {
    return Stream.of(script, List.of("enter"), command).flatMap(List::stream).toList();
  }

  /// Forwards the connections to a free loopback port of the host, and returns that port.
  ///
  /// @param address `host:port` as a command [#inCluster] sees it, resolved for each connection
  public int forward(String address) throws IOException {
    int port = FreePorts.find(1).getFirst();
    forward(port, address);
    return port;
  }

  /// As [#forward(String)], with a given port of the host.
  public void forward(int port, String address) throws IOException {
    Path log = folder.resolve("forward-" + port + ".log");
    Process relay = script("forward", Integer.toString(port), address).log(log).start();
    awaitOutput(relay, log, "listening on");
  }

  /// Kills the processes of a pod. A deletion would first let them shut down.
  public void killPod(String name) throws IOException {
    String uid = kubectl("get", "pod", name, "--output=jsonpath={.metadata.uid}");
    List<ProcessHandle> processes =
        ProcessHandle.allProcesses().filter(each -> controlGroups(each).contains(uid)).toList();
    if (processes.isEmpty()) {
      throw new IOException("pod %s has no process".formatted(name));
    }
    processes.forEach(ProcessHandle::destroyForcibly);
  }

  private static String controlGroups(ProcessHandle process) {
    try {
      return Files.readString(Path.of("/proc/" + process.pid() + "/cgroup"));
    } catch (IOException _) {
      return ""; // it has ended
    }
  }

  /// Cuts the link of the zone's node, then kills all its processes. Peers get no FIN, RST or ICMP
  /// error. Services send connections to its pods until Kubernetes notices, after about 50 seconds.
  public void loseZone(String zone) throws IOException {
    script("kill-node", zone).runChecked();
  }

  /// Boots a lost node with its volumes, and waits for the node, but not for its pods. They get new
  /// addresses. After a short loss, their status may still be the one from before.
  public void restoreZone(String zone) throws IOException {
    script("start-node", zone).runChecked();
    script("await-node", zone).runChecked();
  }

  private Child script(String... arguments) {
    return Child.of(script).arguments(arguments).within(TIMEOUT);
  }

  private static void awaitOutput(Process process, Path log, String text) {
    LocalCluster.await(
        "'%s' in %s".formatted(text, log),
        TIMEOUT,
        () -> {
          try {
            if (!process.isAlive()) {
              throw new IOException("the process has ended: " + Files.readString(log));
            }
            return Optional.of(Files.readString(log)).filter(output -> output.contains(text));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private void dump(String file, String... arguments) throws IOException {
    Child kubectl = command("kubectl", arguments).arguments("-A", "--request-timeout=10s");
    Files.writeString(folder.resolve(file), kubectl.run().output());
  }

  /// Saves the objects and events in the folder, and ends all processes.
  @Override
  public void close() throws IOException {
    try (var _ = supervisor.getOutputStream()) {
      if (supervisor.isAlive()) {
        dump("objects.txt", "get", "nodes,all,pvc,endpointslices", "--output=wide");
        dump("pods.yaml", "get", "pods", "--output=yaml");
        dump("events.txt", "events");
      }
    } finally {
      supervisor.onExit().join();
    }
  }
}
