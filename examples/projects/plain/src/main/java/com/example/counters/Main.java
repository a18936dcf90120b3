package com.example.counters;

import io.quorate.bytes.Bytes;
import io.quorate.runtime.Group;
import io.quorate.runtime.LiveNode;
import java.nio.file.Path;
import java.util.Arrays;

/// One node of a cluster that counts the lines of its input.
///
/// Arguments are the number of the node, from 1, and the addresses of all nodes. This founds a
/// single one: `java -Dfound=true -jar target/counters-1.0.jar 1 localhost:7001`. Later starts omit
/// `-Dfound=true`.
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    int self = Integer.parseInt(arguments[0]);
    String[] members = Arrays.copyOfRange(arguments, 1, arguments.length);
    Path directory = Path.of("counters-" + self);
    boolean isNewCluster = Boolean.getBoolean("found");
    LiveNode.Settings settings = LiveNode.Settings.of(directory, self, members);
    try (LiveNode node = isNewCluster ? LiveNode.found(settings) : LiveNode.reopen(settings)) {
      Group<Counters, Long> counters = node.host(1, new Counters());
      node.start();
      for (String name; (name = IO.readln()) != null; ) {
        IO.println(name + ": " + counters.submit(Bytes.utf8(name)).join().orElseThrow());
      }
    }
  }
}
