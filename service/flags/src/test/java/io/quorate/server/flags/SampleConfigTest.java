package io.quorate.server.flags;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The sample configuration file has each setting with its default, as a comment. Generates it if
/// `quorate.rewrite` is set.
class SampleConfigTest {
  private static final int COLUMNS = 100;

  @TempDir private Path folder;

  @Test
  void the_sample_has_each_setting_with_its_default() throws IOException {
    Path file = Checkout.ROOT.resolve("dist/src/main/conf/quorate.yaml");
    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.writeString(file, sample());
    }
    assertThat(Files.readString(file))
        .as("%s is not up to date: run with -Dquorate.rewrite=true", file)
        .isEqualTo(sample());
  }

  @Test
  void the_settings_are_valid_without_the_comment_signs() throws IOException {
    Path all = folder.resolve("quorate.yaml");
    Files.writeString(all, sample().replaceAll("(?m)^#(?=[ a-z0-9-]+:( |$))", ""));
    Map<EtcdFlag, ConfigFile.Setting> read = ConfigFile.read(all, _ -> {});
    assertThat(settings())
        .allSatisfy(flag -> {
          if (!flag.defaultText().isEmpty() && !isDerived(flag)) {
            assertThat(flag.type().read(read.get(flag).value()))
                .isEqualTo(flag.type().read(flag.defaultText()));
          }
        });
    assertThat(FlagParser.parse(List.of("--config-file=" + all), Map.of()))
        .isInstanceOfSatisfying(
            Invocation.Serve.class,
            serve -> {
              assertThat(serve.warnings()).isEmpty();
              assertThat(ServerOptions.from(serve.flags())).isNotNull();
            });
  }

  /// Those that have an effect, without former names.
  private static List<EtcdFlag> settings() {
    return Arrays.stream(EtcdFlag.values())
        .filter(flag -> flag.support() instanceof Support.Works)
        .filter(flag -> flag.successor().isEmpty() && flag.gate().isEmpty())
        .filter(flag -> flag != EtcdFlag.CONFIG_FILE && flag != EtcdFlag.VERSION)
        .toList();
  }

  /// Whether the default depends on other settings. In the file it is then empty.
  private static boolean isDerived(EtcdFlag flag) {
    return flag.defaultText().contains("${");
  }

  private static String sample() {
    StringBuilder text =
        new StringBuilder(
            """
            # Settings of a Quorate server, for 'quorate server --config-file quorate.yaml'. This file
            # replaces all flags and environment variables.
            #
            # Each setting is here with its default. To change one, remove the '#' before it, and before
            # the name of its section if it is indented.
            """);
    Map<String, Map<String, EtcdFlag>> sections = new TreeMap<>();
    for (FlagGroup group : FlagGroup.values()) {
      StringBuilder settings = new StringBuilder();
      for (EtcdFlag flag : settings()) {
        String key = ConfigKeys.nearest(flag.flagName()).orElseThrow();
        int dot = key.lastIndexOf('.');
        if (dot > 0) {
          sections
              .computeIfAbsent(key.substring(0, dot), _ -> new LinkedHashMap<>())
              .put(key.substring(dot + 1), flag);
        } else if (flag.group() == group) {
          add(key, flag, "", settings);
        }
      }
      if (!settings.isEmpty()) {
        text.append("\n# ---- ").append(group.title()).append('\n').append(settings);
      }
    }
    sections.forEach((section, settings) -> {
      String name = section.substring(section.lastIndexOf('.') + 1);
      String margin = "  ".repeat(section.split("\\.", -1).length);
      text.append("\n#").append(margin.substring(2)).append(name).append(":\n");
      settings.forEach((key, flag) -> add(key, flag, margin, text));
    });
    return text.toString();
  }

  private static void add(String key, EtcdFlag flag, String margin, StringBuilder text) {
    StringBuilder line =
        new StringBuilder("\n#" + margin + " #".substring(margin.isEmpty() ? 2 : 1));
    String help =
        isDerived(flag) ? flag.help() + " Default: " + flag.defaultText() + "." : flag.help();
    for (String word : help.split(" ", -1)) {
      if (line.length() + 1 + word.length() > COLUMNS) {
        text.append(line);
        line = new StringBuilder("\n#" + margin + " #".substring(margin.isEmpty() ? 2 : 1));
      }
      line.append(' ').append(word);
    }
    text.append(line).append("\n#").append(margin).append(key).append(": ").append(yaml(flag));
    text.append('\n');
  }

  private static String yaml(EtcdFlag flag) {
    String value = isDerived(flag) ? "" : flag.defaultText();
    return value.matches("[\\w/][\\w./:=,-]*") ? value : "'" + value + "'";
  }
}
