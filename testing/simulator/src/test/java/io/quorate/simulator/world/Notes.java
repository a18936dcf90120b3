package io.quorate.simulator.world;

import io.quorate.bytes.Bytes;
import io.quorate.runtime.Execution;
import io.quorate.runtime.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// A list of texts. A command adds a text, and its result is the position in the list.
final class Notes implements StateMachine<Integer> {
  /// The text that a background task adds.
  static final String LONG = "long";

  private List<String> texts = new ArrayList<>();

  /// How many runs of the node have visited the group. Each visit runs the maintenance.
  int visits;

  int maintenanceSteps;

  /// Whether its fingerprints differ from those of the other replicas.
  boolean diverges;

  @Override
  public Integer apply(long index, Bytes command) {
    texts.add(command.toUtf8());
    return texts.size();
  }

  @Override
  public Execution<Integer> begin(long index, Bytes command) {
    return command.equals(Bytes.utf8(LONG))
        ? new Execution.InBackground<>(() -> apply(index, command), result -> result)
        : StateMachine.super.begin(index, command);
  }

  @Override
  public long fingerprint(Integer result) {
    return diverges ? -result : result;
  }

  @Override
  public boolean runMaintenance() {
    visits++;
    maintenanceSteps = Math.max(0, maintenanceSteps - 1);
    return maintenanceSteps > 0;
  }

  @Override
  public View view() {
    byte[] lines = String.join("\n", texts).getBytes(StandardCharsets.UTF_8);
    return out -> out.write(lines);
  }

  @Override
  public Runnable load(InputStream in) throws IOException {
    List<String> lines = new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    return () -> texts = new ArrayList<>(lines);
  }
}
