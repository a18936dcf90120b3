package io.quorate.server.flags;

import io.quorate.bytes.TextEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/// Reads etcd's configuration file: YAML, and therefore also JSON. [ConfigKeys] lists its keys.
///
/// Values are converted to those of the flags. Keys without a value, or with an empty text, are
/// treated as if they were absent.
final class ConfigFile {
  private static final int BYTES_MAX = 1 << 20;
  private static final int DEPTH_MAX = 20;

  /// Shorter durations are refused if they have no unit: nobody means 5 nanoseconds.
  private static final int PLAUSIBLE_NANOS_MIN = 1_000_000;

  private final Path file;
  private final Map<EtcdFlag, Setting> settings = new EnumMap<>(EtcdFlag.class);

  /// A value as on the command line.
  ///
  /// @param source file, line and key, for messages
  record Setting(String value, String source) {}

  private ConfigFile(Path file) {
    this.file = file;
  }

  /// @throws FlagException with the file, the line and the reason
  static Map<EtcdFlag, Setting> read(Path file) {
    ConfigFile config = new ConfigFile(file);
    config.compose(config.text()).ifPresent(config::readDocument);
    return config.settings;
  }

  private String text() {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new FlagException(
            "%s is larger than 1 MiB: it is not a configuration file".formatted(file));
      }
      return TextEncoding.decode(bytes);
    } catch (IOException e) {
      throw new FlagException("cannot read the configuration file: " + Reason.of(file, e));
    } catch (IllegalArgumentException e) {
      throw new FlagException("%s, %s".formatted(file, e.getMessage()));
    }
  }

  /// Empty if the file contains only comments.
  private Optional<Node> compose(String text) {
    LoaderOptions limits = new LoaderOptions();
    limits.setNestingDepthLimit(DEPTH_MAX);
    limits.setCodePointLimit(BYTES_MAX);
    try {
      return Optional.ofNullable(new Yaml(limits).compose(new StringReader(text)));
    } catch (MarkedYAMLException e) {
      throw syntaxError(text.lines().toList(), line(e.getProblemMark()), e.getProblem());
    } catch (YAMLException e) {
      throw new FlagException("%s: %s".formatted(file, String.valueOf(e.getMessage())));
    }
  }

  /// Explains mistakes that cannot be seen in an editor. After a key with a no-break space, the
  /// parser reports the next line.
  private FlagException syntaxError(List<String> lines, int line, String problem) {
    for (int suspect = Math.max(1, line - 1); suspect <= Math.min(line, lines.size()); suspect++) {
      if (lines.get(suspect - 1).contains("\u00a0")) {
        return complaint(suspect, "replace the no-break space by a normal one");
      }
    }
    return complaint(
        line, problem.contains("TAB") ? "indent with spaces instead of tabs" : problem);
  }

  private void readDocument(Node document) {
    if (document instanceof MappingNode keys) {
      readSection(keys, "");
    } else if (!isNull(document)) {
      throw complaint(document.getStartMark(), "expected a key and a value, such as name: n1");
    }
  }

  /// @param prefix name of the section followed by a dot, or empty
  private void readSection(MappingNode section, String prefix) {
    Map<String, Integer> lines = new HashMap<>();
    for (NodeTuple entry : section.getValue()) {
      Mark mark = entry.getKeyNode().getStartMark();
      String key = prefix + scalar(entry.getKeyNode(), "a key");
      Integer before = lines.put(key, line(mark));
      if (before != null) {
        throw complaint(mark, "%s is already in line %d".formatted(key, before));
      }
      if (ConfigKeys.isSection(key)) {
        readNested(entry.getValueNode(), key);
      } else {
        EtcdFlag flag = ConfigKeys.flag(key).orElseThrow(() -> unknown(key, mark));
        String value = value(flag, key, entry.getValueNode());
        if (!value.isEmpty()) {
          settings.put(
              flag, new Setting(value, "%s, line %d: %s".formatted(file, line(mark), key)));
        }
      }
    }
  }

  private void readNested(Node value, String name) {
    if (value instanceof MappingNode section) {
      readSection(section, name + ".");
    } else if (!isNull(value)) {
      throw complaint(
          value.getStartMark(), name + " is a section: write its keys into indented lines below");
    }
  }

  private FlagException unknown(String key, Mark mark) {
    String message = "unknown key " + FlagParser.quote(key);
    return complaint(
        mark,
        ConfigKeys.nearest(key)
            .map(nearest -> message + "; did you mean " + nearest + "?")
            .orElse(message));
  }

  private String value(EtcdFlag flag, String key, Node node) {
    String value =
        node instanceof SequenceNode list && flag.type() instanceof FlagType.ListValue
            ? joined(list.getValue(), key)
            : isNull(node) ? "" : converted(flag.type(), key, node);
    if (!value.isEmpty() && flag.type().read(value).isEmpty()) {
      throw complaint(
          node.getStartMark(),
          "invalid value %s for %s: use %s"
              .formatted(FlagParser.quote(value), key, flag.type().allowed()));
    }
    return value;
  }

  private String joined(List<Node> items, String key) {
    return items.stream()
        .map(item -> {
          String text = scalar(item, key);
          if (text.contains(",")) {
            throw complaint(item.getStartMark(), "an item of " + key + " must not contain a comma");
          }
          return text;
        })
        .collect(Collectors.joining(","));
  }

  /// Converts YAML's other words for booleans, and numbers of nanoseconds, which are etcd's only
  /// form of durations in files.
  private String converted(FlagType type, String key, Node node) {
    String text = scalar(node, key);
    return switch (type) {
      case FlagType.BooleanValue _ ->
          switch (text.toLowerCase(Locale.ROOT)) {
            case "yes", "on", "y" -> "true";
            case "no", "off", "n" -> "false";
            default -> text;
          };
      case FlagType.DurationValue _ when text.matches("[0-9]+") -> {
        String nanos = text + "ns";
        if (GoDuration.parse(nanos)
            .filter(it -> it.isPositive() && it.toNanos() < PLAUSIBLE_NANOS_MIN)
            .isPresent()) {
          throw complaint(
              node.getStartMark(),
              "%s is %s nanoseconds, because it has no unit; write %ss for seconds"
                  .formatted(key, text, text));
        }
        yield nanos;
      }
      default -> text;
    };
  }

  private String scalar(Node node, String subject) {
    if (node instanceof ScalarNode scalar) {
      return scalar.getValue();
    }
    throw complaint(node.getStartMark(), subject + " must be a single value");
  }

  private static boolean isNull(Node node) {
    return node.getTag().equals(Tag.NULL);
  }

  private FlagException complaint(Mark mark, String problem) {
    return complaint(line(mark), problem);
  }

  private FlagException complaint(int line, String problem) {
    return new FlagException("%s, line %d: %s".formatted(file, line, problem));
  }

  private static int line(Mark mark) {
    return mark.getLine() + 1;
  }
}
