package io.quorate.server.flags;

import java.io.StringReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;

/// The value of `--log-rotation-config-json`.
///
/// @param bytesMax the size at which a new file begins
/// @param ageMax how long rotated files are kept; zero for no limit
/// @param filesMax how many rotated files are kept; 0 for all
/// @param localTime whether their names have the local time instead of UTC
/// @param compress whether they are compressed with gzip
public record LogRotation(
    long bytesMax, Duration ageMax, int filesMax, boolean localTime, boolean compress) {
  private static final int USUAL_MIB = 100;

  static LogRotation parse(String json) {
    Map<String, String> fields = fields(json);
    long mebibytes = number(fields, "maxsize");
    return new LogRotation(
        (mebibytes == 0 ? USUAL_MIB : mebibytes) << 20,
        Duration.ofDays(number(fields, "maxage")),
        number(fields, "maxbackups"),
        bool(fields, "localtime"),
        bool(fields, "compress"));
  }

  private static Map<String, String> fields(String json) {
    try {
      if (!(new Yaml().compose(new StringReader(json)) instanceof MappingNode object)) {
        throw invalid("JSON");
      }
      Map<String, String> fields = new HashMap<>();
      for (NodeTuple field : object.getValue()) {
        if (field.getKeyNode() instanceof ScalarNode name) {
          fields.put(
              name.getValue().toLowerCase(Locale.ROOT),
              field.getValueNode() instanceof ScalarNode value ? value.getValue() : "");
        }
      }
      return fields;
    } catch (YAMLException _) {
      throw invalid("JSON");
    }
  }

  private static int number(Map<String, String> fields, String name) {
    String text = fields.getOrDefault(name, "0");
    if (!text.matches("\\d{1,9}")) {
      throw invalid(name);
    }
    return Integer.parseInt(text);
  }

  private static boolean bool(Map<String, String> fields, String name) {
    return new FlagType.BooleanValue()
        .read(fields.getOrDefault(name, "false"))
        .orElseThrow(() -> invalid(name));
  }

  private static FlagException invalid(String part) {
    return new FlagException(
        "invalid %s in --log-rotation-config-json: use the form %s"
            .formatted(part, EtcdFlag.LOG_ROTATION_CONFIG_JSON.defaultText()));
  }
}
