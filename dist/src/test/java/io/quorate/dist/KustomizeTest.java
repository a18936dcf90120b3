package io.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The kustomize folders are generated from the chart; `-Dquorate.rewrite=true` writes them.
@SystemTest
class KustomizeTest {
  private static final String HEADER =
      "# Generated from deploy/helm/quorate. Put your changes into kustomization.yaml, as patches.\n";

  /// Zones need a role binding, which would fix the namespace.
  private static final String COMMON =
      "auth: {enabled: false}\nzones: {enabled: false}\nbackup: {enabled: true}\n";

  private static final String PLAIN = COMMON + "tls: {enabled: false}";
  private static final String TLS =
      COMMON
          + "tls: {source: secrets, secrets: {server: quorate-tls, peer: quorate-tls, root: quorate-tls}}";

  @ParameterizedTest
  @ValueSource(strings = {"servers.yaml", "services.yaml", "backup.yaml"})
  void the_base_is_the_chart_without_tls(String file) throws IOException {
    compare("kubernetes/" + file, render(PLAIN, file));
  }

  @ParameterizedTest
  @ValueSource(strings = {"servers.yaml", "backup.yaml"})
  void the_overlay_has_what_tls_changes(String file) throws IOException {
    Manifests base = Manifests.parse(render(PLAIN, file));
    List<Object> patches = new ArrayList<>();
    for (JsonNode object : Manifests.parse(render(TLS, file)).objects()) {
      ObjectNode changes =
          changes(base.get(object.get("kind").asString(), Manifests.name(object)), object);
      if (!changes.isEmpty()) {
        ObjectNode patch =
            ((ObjectNode) object.deepCopy()).retain("apiVersion", "kind", "metadata");
        patches.add(Manifests.JSON.treeToValue(patch.setAll(changes), Object.class));
      }
    }
    DumperOptions style = new DumperOptions();
    style.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
    compare("kubernetes-tls/" + file, new Yaml(style).dumpAll(patches.iterator()));
  }

  @Test
  void the_fields_that_cannot_change_are_those_of_release_0_5() throws IOException {
    String released =
        """
        serviceName: quorate-members
        podManagementPolicy: Parallel
        selector: {matchLabels: {app.kubernetes.io/name: quorate}}
        volumeClaimTemplates:
          - metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
        """;
    Manifests servers = Manifests.parse(render(TLS, "servers.yaml"));
    assertThat(servers.environment("quorate-1"))
        .containsEntry(
            "ETCD_INITIAL_ADVERTISE_PEER_URLS", "https://quorate-1.quorate-members:2380");
    ObjectNode spec = (ObjectNode) servers.get("StatefulSet", "quorate").get("spec");
    assertThat(spec.remove(List.of("replicas", "minReadySeconds", "template")))
        .isEqualTo(Manifests.parse(released).objects().getFirst());
  }

  /// A strategic merge patch. A changed list is complete, because the order of variables matters.
  private static ObjectNode changes(JsonNode source, JsonNode target) {
    ObjectNode patch = Manifests.JSON.createObjectNode();
    target.forEachEntry((key, value) -> {
      JsonNode former = source.path(key);
      if (key.equals("containers")) {
        patch
            .putArray(key)
            .addObject()
            .set("name", value.at("/0/name"))
            .setAll(changes(former.get(0), value.get(0)));
      } else if (!value.equals(former)) {
        patch.set(key, value.isObject() ? changes(former, value) : value);
      }
    });
    return patch;
  }

  /// Leaves out what belongs to Helm. The selector of an installed StatefulSet cannot get a further
  /// label.
  private static String render(String values, String file) throws IOException {
    return Helm.template(values)
        .arguments("--show-only=templates/" + file)
        .runChecked()
        .replaceAll(
            "(?m)^.*(# Source:| namespace:|kubernetes.io/instance:|helm.sh/|imagePullPolicy:).*\n|^\n",
            "")
        .replace("quorate:latest", "quorate")
        .replaceFirst("^---\n", "");
  }

  private static void compare(String name, String text) throws IOException {
    Path file = Checkout.ROOT.resolve("deploy", name);
    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.writeString(file, HEADER + text);
    }
    assertThat(file).as("-Dquorate.rewrite=true updates it").hasContent(HEADER + text);
  }
}
