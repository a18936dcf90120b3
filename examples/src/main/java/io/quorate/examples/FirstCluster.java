package io.quorate.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.bytes.Bytes;
import io.quorate.runtime.Group;
import io.quorate.runtime.LiveNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;

/// The shortest program that replicates a state machine. Each line of its input is a command for
/// [Claims], such as `berlin ada`.
///
/// Start it once for each node, with the number of the node and the addresses of all: with `1
/// localhost:7001` for a single one. The first start of a new cluster needs `-Dfound=true`.
public final class FirstCluster {
  private FirstCluster() {}

  public static void main(String[] arguments) {
    if (arguments.length < 2) {
      System.err.println(
          "expected the number of this node and the addresses of all: 1 localhost:7001");
      return;
    }
    int self = Integer.parseInt(arguments[0]);
    String[] members = Arrays.copyOfRange(arguments, 1, arguments.length);
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    run(Path.of("claims" + self), self, members, Boolean.getBoolean("found"), in, System.out);
  }

  static void run(
      Path directory,
      int self,
      String[] members,
      boolean isNewCluster,
      BufferedReader in,
      PrintStream out) {
    LiveNode.Settings settings = LiveNode.Settings.of(directory, self, members);
    try (LiveNode node = isNewCluster ? LiveNode.found(settings) : LiveNode.reopen(settings)) {
      Group<Claims, String> claims = node.host(1, new Claims());
      node.start();
      in.lines().forEach(line -> out.println(claims.submit(Bytes.utf8(line)).join()));
    }
  }
}
