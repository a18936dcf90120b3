package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.cli.Program;
import io.quorate.server.EtcdServer;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.Programs;
import io.quorate.testsupport.SystemTest;
import io.quorate.testsupport.Young;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The link `etcdctl` has the standard output and the exit codes of etcdctl 3.6, which
/// `-Dquorate.etcdctl=FILE` names. With Debian's 3.4, what has changed since is left out.
@SystemTest
@ResourceLock("System.in")
@Young("its script names revisions")
class EtcdctlDifferentialTest {
  private static final Path REAL =
      Path.of(System.getProperty("quorate.etcdctl", "/usr/bin/etcdctl"));

  /// Both programs run a line with `?` at one server, so that IDs must be equal, too. For the
  /// others, each has its own server. `<` precedes the input, and `;` ends a line of it.
  private static final String SCRIPT =
      """
      ? version
      put a 1
      put a 2 --prev-kv
      ? watch a --rev 3 --prev-kv -- false
      put b 3
      del b --prev-kv
      ? watch b --rev 5 -- false
      txn < value("a") = "2";;put c 4;get a;del none;;;
      ? get a
      ? get none
      ? get a --hex
      ? get a --prefix=1 --keys-only
      ? get a --from-key --limit 5 --limit 1
      ? get a --rev 99
      compaction 3
      ? lease list
      lease grant 900000
      put d 5 --lease LEASE
      ? lease list
      ? lease timetolive LEASE
      ? lease timetolive LEASE --keys
      ? lease timetolive 1
      lease keep-alive --once LEASE
      lease revoke LEASE
      lease revoke 1
      lock invoices true
      ? endpoint health
      ? endpoint health --cluster
      ? endpoint status
      ? endpoint status --cluster
      ? endpoint hashkv
      ? endpoint hashkv --endpoints :PORT --endpoints 127.0.0.1:PORT
      ? get a --endpoints 127.0.0.1:PORT,
      ? defrag
      ? alarm list
      ? alarm disarm
      ? member list
      ? member list --hex
      ? role list
      role add shop
      role add shop
      role grant-permission shop readwrite a z
      role grant-permission shop read b --prefix
      role grant-permission shop write c --from-key
      ? role get shop
      ? role list
      user add root:secret
      user passwd root --interactive=false < other;
      user grant-role root shop
      ? user get root
      ? user get root --detail
      ? user list
      user revoke-role root shop
      role revoke-permission shop a z
      role delete shop
      ? auth status
      auth enable
      auth disable --user root:other
      user delete root
      move-leader SELF
      member add b --learner --peer-urls http://127.0.0.1:SPARE
      ? member list
      member update LEARNER --peer-urls http://localhost:SPARE
      member promote LEARNER
      member remove LEARNER
      """;

  /// Forms and commands whose output in 3.4 is not that of 3.6.
  private static final String CHANGED =
      "\\w+ (version|endpoint (status|hashkv)|defrag|auth status|member add).*"
          + "|json txn.*|(json|fields) .*--hex|fields (member|alarm) list|simple endpoint health.*";

  /// etcdctl mixes sentences into these forms. The link prints only the user's response.
  private static final String MIXED = "(json|fields) user get root --detail";

  @TempDir private Path folder;

  private final List<Integer> ports = LocalCluster.freePorts(3);
  private final List<String> differences = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {"simple", "json", "fields", "table"})
  void each_command_prints_what_etcdctl_prints(String form) throws Exception {
    Programs.require(REAL, "etcd-client");
    boolean isOld = real("version", "").out().contains("API version: 3.4");
    try (EtcdServer _ =
            LoneServer.start(folder.resolve("theirs"), ports.get(0), "--bcrypt-cost=4");
        EtcdServer _ = LoneServer.start(folder.resolve("ours"), ports.get(1), "--bcrypt-cost=4")) {
      for (String line : SCRIPT.lines().toList()) {
        String command = line.replace("? ", "");
        String label = form + " " + command;
        boolean isCompared = !label.matches(MIXED) && !(isOld && label.matches(CHANGED));
        if (form.equals("table") && !command.matches("(endpoint|member list).*")) {
          continue; // etcdctl has no other tables
        } else if (command.equals(line)) {
          write("-w %s %s".formatted(form, command), isCompared);
        } else if (isCompared) {
          read(at(ports.get(0), "-w %s %s".formatted(form, command)));
        }
      }
    }
    assertThat(differences).isEmpty();
  }

  /// The server may append entries of its own, so the state before and after must be the same.
  private void read(String line) throws Exception {
    String after = text(link(line, ""));
    for (int round = 0; round < 10; round++) {
      String before = after;
      CommandRun expected = real(line, "");
      if (lacksForm(expected) || text(expected).equals(before)) {
        return;
      }
      after = text(link(line, ""));
      if (after.equals(before)) {
        compare(line, text(expected), after);
        return;
      }
    }
    differences.add(line + " keeps changing");
  }

  private void write(String line, boolean isCompared) throws Exception {
    String[] parts = line.split(" < ", -1);
    String input = parts.length > 1 ? parts[1].replace(';', '\n') : "";
    CommandRun expected = real(at(ports.get(0), parts[0]), input);
    CommandRun actual = link(at(ports.get(1), parts[0]), input);
    if (isCompared && !lacksForm(expected)) {
      compare(line, withoutIds(text(expected)), withoutIds(text(actual)));
    }
  }

  private void compare(String line, String expected, String actual) {
    if (!expected.equals(actual)) {
      differences.add("%n%s%netcdctl: %s%nlink: %s".formatted(line, expected, actual));
    }
  }

  /// etcdctl fails or crashes after the request if it cannot print the response in a form.
  private static boolean lacksForm(CommandRun run) {
    return run.err().contains("not supported as output format")
        || run.err().contains("nil pointer dereference");
  }

  /// Without times, the patch version, and the widths of a table with times.
  private static String text(CommandRun run) {
    String out =
        run.out()
            .replaceAll("[\\d.]+[mµ]?s\\b(?!\\))", "TIME")
            .replaceAll("\\b899\\d{3}(?=s|\\b)", "900000")
            .replaceAll("(version: 3\\.6)\\.\\d+", "$1");
    return "exit code %d%n%s"
        .formatted(run.code(), out.contains("TOOK") ? out.replaceAll("[ -]+", " ") : out);
  }

  /// Also without the order of members, which depends on their IDs.
  private static String withoutIds(String text) {
    return text.replaceAll(" *\\b[0-9a-f]{10,}\\b", " ID")
        .replaceAll("(127.0.0.1|localhost):\\d+", "ADDRESS")
        .replaceAll("(b=http://ADDRESS),(a=http://ADDRESS)", "$2,$1")
        .replaceAll("(\\{[^{]*\"isLearner\":true}),(\\{[^}]*})", "$2,$1");
  }

  /// The command line for a server, with its IDs in place of the words in capitals.
  private String at(int port, String command) {
    String options =
        "--endpoints=http://127.0.0.1:%d --dial-timeout=60s --command-timeout=60s ".formatted(port);
    String line =
        command.replace("PORT", Integer.toString(port)).replace("SPARE", ports.get(2).toString());
    line = withId(line, "LEASE", options + "lease list", "\\w+");
    line = withId(line, "SELF", options + "member list", ".*false");
    return options + withId(line, "LEARNER", options + "member list", ".*true");
  }

  private static String withId(String line, String word, String listing, String row) {
    if (!line.contains(word)) {
      return line;
    }
    String found =
        CommandRun.of(listing)
            .result()
            .lines()
            .filter(each -> each.matches(row))
            .findFirst()
            .orElseThrow();
    return line.replace(word, found.split(",", -1)[0]);
  }

  private static CommandRun link(String line, String input) {
    InputStream before = System.in;
    System.setIn(new ByteArrayInputStream(input.getBytes(UTF_8)));
    try {
      return CommandRun.of(Program.ETCDCTL, line);
    } finally {
      System.setIn(before);
    }
  }

  private CommandRun real(String line, String input) throws Exception {
    Child etcdctl = Child.of(REAL.toString()).arguments(line.split(" ", -1)).input(input);
    Child.Result result = etcdctl.separateErrors().within(Duration.ofMinutes(2)).run();
    return new CommandRun(result.exitCode(), result.output(), result.errors());
  }
}
