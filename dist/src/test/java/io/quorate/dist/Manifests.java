package io.quorate.dist;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Objects of Kubernetes.
record Manifests(List<JsonNode> objects) {
  static final ObjectMapper JSON = new ObjectMapper();

  static Manifests parse(String yaml) {
    LoaderOptions options = new LoaderOptions();
    options.setAllowDuplicateKeys(false);
    return new Manifests(
        StreamSupport.stream(new Yaml(options).loadAll(yaml).spliterator(), false)
            .filter(Objects::nonNull)
            .<JsonNode>map(JSON::valueToTree)
            .toList());
  }

  static String name(JsonNode object) {
    return object.at("/metadata/name").asString();
  }

  List<JsonNode> all(String kind) {
    return objects.stream().filter(each -> each.get("kind").asString().equals(kind)).toList();
  }

  JsonNode get(String kind, String name) {
    return all(kind).stream().filter(each -> name(each).equals(name)).findFirst().orElseThrow();
  }

  Manifests with(JsonNode object) {
    return new Manifests(Stream.concat(objects.stream(), Stream.of(object)).toList());
  }

  JsonNode serverPod() {
    return get("StatefulSet", "quorate").at("/spec/template");
  }

  /// The variables of a server, as the kubelet expands them.
  Map<String, String> environment(String pod) {
    Map<String, String> variables = new HashMap<>(Map.of("ETCD_NAME", pod));
    JsonNode container = serverPod().at("/spec/containers/0");
    get("ConfigMap", "quorate-members")
        .get("data")
        .forEachEntry((name, value) -> variables.put(name, value.asString()));
    for (JsonNode each : container.get("env")) {
      if (each.has("value")) {
        variables.put(
            each.get("name").asString(),
            each.get("value")
                .stringValue()
                .replace("$(ETCD_NAME)", pod)
                .replace("$(NAMESPACE)", "store"));
      }
    }
    return variables;
  }
}
