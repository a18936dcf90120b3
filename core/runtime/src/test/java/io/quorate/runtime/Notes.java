package io.quorate.runtime;

import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// A list of texts. A command adds a text, and its result is the position in the list. Texts that
/// begin with [#LONG] are added on another thread. Also contains the times that it has received.
public class Notes implements StateMachine<Integer> {
  static final String LONG = "long";

  /// The note that claims to free space.
  static final String CLEANUP = "cleanup";

  private final List<String> texts = new ArrayList<>();
  private final List<Long> times = new ArrayList<>();

  public Notes() {}

  @Override
  public Integer apply(long index, Bytes command) {
    texts.add(command.toUtf8());
    return texts.size();
  }

  @Override
  public Execution<Integer> begin(long index, Bytes command) {
    if (command.toUtf8().startsWith(LONG)) {
      return new Execution.InBackground<>(() -> apply(index, command), result -> result);
    }
    return StateMachine.super.begin(index, command);
  }

  @Override
  public void time(long millis) {
    times.add(millis);
  }

  public List<Long> times() {
    return List.copyOf(times);
  }

  public List<String> texts() {
    return List.copyOf(texts);
  }

  @Override
  public View view() {
    byte[] lines = String.join("\n", texts).getBytes(StandardCharsets.UTF_8);
    return out -> out.write(lines);
  }

  @Override
  public Runnable load(InputStream in) throws IOException {
    List<String> lines = new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    return () -> {
      texts.clear();
      texts.addAll(lines);
    };
  }

  @Override
  public boolean freesSpace(Bytes command) {
    return command.toUtf8().equals(CLEANUP);
  }
}
