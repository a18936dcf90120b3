package io.quorate.app;

import io.quorate.app.kubernetes.KubernetesPrograms;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;

/// The phases of kubeadm that concern etcd and need no kubelet. All files are in one folder.
final class Kubeadm {
  private final Path folder;
  private final ControlPlane plane;

  Kubeadm(Path folder, ControlPlane plane) throws IOException {
    this.folder = Files.createDirectories(folder);
    this.plane = plane;
  }

  /// Creates etcd's certificates and the ConfigMap `kubeadm-config`, for this directory and these
  /// addresses of etcd.
  void init(ServerProcess etcd) throws Exception {
    String cluster =
        """
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: ClusterConfiguration
        kubernetesVersion: v%1$s
        certificatesDir: %2$s
        etcd:
          local:
            dataDir: %3$s
            extraArgs:
              - {name: listen-client-urls, value: "http://%4$s"}
              - {name: advertise-client-urls, value: "http://%4$s"}
              - {name: listen-peer-urls, value: "%5$s"}
              - {name: initial-advertise-peer-urls, value: "%5$s"}
              - {name: initial-cluster, value: "node1=%5$s"}
              - {name: listen-metrics-urls, value: "http://127.0.0.1:%6$d"}
        """
            .formatted(
                KubernetesPrograms.VERSION,
                folder.resolve("pki"),
                etcd.dataFolder(),
                etcd.endpoint(),
                etcd.peerUrl(),
                LocalCluster.freePorts(1).getFirst());
    for (String certificate : List.of("etcd-ca", "etcd-server", "etcd-peer")) {
      runPhase(cluster, "certs", certificate);
    }
    runPhase(cluster, "upload-config", "kubeadm", "--kubeconfig=" + plane.kubeconfig());
  }

  /// Runs `kubectl edit` on `kubeadm-config`, with an editor that inserts YAML below `etcd.local`.
  void addEtcdSettings(String settings) throws Exception {
    Path typed =
        Files.writeString(
            folder.resolve("typed"), settings.stripTrailing().stripIndent().indent(8));
    List<String> command =
        new ArrayList<>(List.of("env", "KUBE_EDITOR=sed -i '/^ *local:$/r %s'".formatted(typed)));
    command.addAll(
        plane.kubectlCommand("-n", "kube-system", "edit", "configmap", "kubeadm-config"));
    ControlPlane.run(command);
  }

  /// The container in the manifest of etcd that kubeadm generates from `kubeadm-config`.
  JsonNode etcdContainer() throws Exception {
    JsonNode stored = plane.get("/api/v1/namespaces/kube-system/configmaps/kubeadm-config");
    runPhase(stored.at("/data/ClusterConfiguration").asString(), "etcd", "local", "--dry-run");
    Object manifest = new Yaml().load(Files.readString(folder.resolve("etcd.yaml")));
    return ControlPlane.JSON.valueToTree(manifest).at("/spec/containers/0");
  }

  private void runPhase(String cluster, String... phase) throws Exception {
    // kubeadm refuses a loopback address. This one only appears in certificates and annotations.
    String node =
        """
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: InitConfiguration
        localAPIEndpoint: {advertiseAddress: 198.51.100.1}
        nodeRegistration: {name: node1, criSocket: "unix://%s"}
        ---
        """
            .formatted(folder.resolve("unused"));
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "KUBEADM_INIT_DRYRUN_DIR=" + folder,
                KubernetesPrograms.path("kubeadm"),
                "init",
                "phase"));
    command.addAll(List.of(phase));
    command.add("--config=" + Files.writeString(folder.resolve("kubeadm.yaml"), node + cluster));
    ControlPlane.run(command);
  }
}
