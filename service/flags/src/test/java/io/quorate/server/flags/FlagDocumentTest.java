package io.quorate.server.flags;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Checks that `docs/etcd-flags.md` matches the table of flags, or generates it if
/// `quorate.rewrite` is set.
class FlagDocumentTest {
  @Test
  void the_document_matches_the_table_of_flags() throws IOException {
    Path file = Checkout.ROOT.resolve("docs").resolve("etcd-flags.md");
    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.createDirectories(file.resolveSibling("."));
      Files.writeString(file, document());
    }
    assertThat(Files.exists(file) ? Files.readString(file) : "")
        .as("%s is not up to date: run with -Dquorate.rewrite=true", file)
        .isEqualTo(document());
  }

  private static String document() {
    var text = new StringBuilder();
    text.append(
        """
        <!-- Generated from EtcdFlag.java: run the tests of its module with -Dquorate.rewrite=true. -->
        # Flags of `quorate server`

        The server knows all flags of etcd 3.4 to 3.6 and their environment variables, such as
        `ETCD_DATA_DIR` for `--data-dir`. A flag overrides its variable. Alternatively, a
        [file](configuration.md#configuration-file) contains all settings.
        """);
    for (FlagGroup group : FlagGroup.values()) {
      String rows =
          Arrays.stream(EtcdFlag.values())
              .filter(flag -> flag.group() == group && flag.support() instanceof Support.Works)
              .map(FlagDocumentTest::row)
              .collect(Collectors.joining());
      if (!rows.isEmpty()) {
        text.append("\n## ").append(group.title()).append("\n\n");
        text.append("| flag and default | meaning |\n| --- | --- |\n").append(rows);
      }
    }
    return text + unsupported();
  }

  private static String row(EtcdFlag flag) {
    String value = flag.defaultText().isEmpty() ? "" : "=" + flag.defaultText();
    return "| `--%s%s` | %s |\n".formatted(flag.flagName(), value, flag.help());
  }

  /// Lists the flags and feature gates that do not work, with one row for each reason.
  private static String unsupported() {
    Map<Support, List<String>> names = new LinkedHashMap<>();
    for (EtcdFlag flag : EtcdFlag.values()) {
      names.computeIfAbsent(flag.support(), _ -> new ArrayList<>()).add("--" + flag.flagName());
    }
    for (FeatureGate gate : FeatureGate.values()) {
      assertThat(gate.support())
          .as("the page has no table for working gates")
          .isNotInstanceOf(Support.Works.class);
      names.computeIfAbsent(gate.support(), _ -> new ArrayList<>()).add(gate.title());
    }
    var refused = new StringBuilder();
    var ignored = new StringBuilder();
    names.forEach((support, flags) -> {
      switch (support) {
        case Support.Works() -> {}
        case Support.NoEffect(var reason) -> ignored.append(reasonRow(flags, reason));
        case Support.Refused(var reason) -> refused.append(reasonRow(flags, reason));
      }
    });
    return """

    ## Refused

    The server does not start if one of these differs from its default.

    | flag | reason |
    | --- | --- |
    %s
    ## Ignored

    The server logs a warning if one of these differs from its default.

    | flags and feature gates | reason |
    | --- | --- |
    %s\
    """
        .formatted(refused, ignored);
  }

  private static String reasonRow(List<String> names, String reason) {
    return "| `%s` | %s. |\n".formatted(String.join("`, `", names), capitalized(reason));
  }

  private static String capitalized(String text) {
    return Character.toUpperCase(text.charAt(0)) + text.substring(1);
  }
}
