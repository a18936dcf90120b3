package io.quorate.server.flags;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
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
        <!-- Generated from EtcdFlag.java by FlagDocumentTest: change the table, then run the test with -Dquorate.rewrite=true. -->
        # Flags of `quorate server`

        The server knows all flags of etcd 3.4 to 3.6 and their environment variables, such as
        `ETCD_DATA_DIR` for `--data-dir`. A flag overrides its variable. Alternatively, a
        [file](configuration.md#configuration-file) contains all settings.

        - **works**: the flag has the same effect as in etcd.
        - **no effect**: the server ignores the flag, and logs a warning if the value differs from the default.
        - **refused**: the server does not start if the value differs from the default.
        """);
    for (FlagGroup group : FlagGroup.values()) {
      text.append("\n## ").append(group.title()).append("\n\n");
      text.append("| flag | default | support | note |\n| --- | --- | --- | --- |\n");
      Arrays.stream(EtcdFlag.values())
          .filter(flag -> flag.group() == group)
          .forEach(flag ->
              text.append(
                  row("--" + flag.flagName(), flag.defaultText(), flag.support(), flag.help())));
    }
    text.append("\n## Feature gates\n\n");
    text.append("| gate | default | support | note |\n| --- | --- | --- | --- |\n");
    for (FeatureGate gate : FeatureGate.values()) {
      text.append(
          row(gate.title(), Boolean.toString(gate.byDefault()), gate.support(), gate.help()));
    }
    return text.toString();
  }

  private static String row(String name, String defaultText, Support support, String help) {
    String shown = defaultText.isEmpty() ? "" : "`" + defaultText + "`";
    String mark =
        switch (support) {
          case Support.Works() -> "works";
          case Support.NoEffect(_) -> "no effect";
          case Support.Refused(_) -> "refused";
        };
    String reason =
        switch (support) {
          case Support.Works() -> "";
          case Support.NoEffect(var why) -> " *" + capitalized(why) + ".*";
          case Support.Refused(var why) -> " *" + capitalized(why) + ".*";
        };
    return "| `%s` | %s | %s | %s%s |\n".formatted(name, shown, mark, help, reason);
  }

  private static String capitalized(String text) {
    return Character.toUpperCase(text.charAt(0)) + text.substring(1);
  }
}
