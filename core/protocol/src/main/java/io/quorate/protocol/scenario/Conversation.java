package io.quorate.protocol.scenario;

import io.quorate.protocol.NodeId;
import java.util.List;
import java.util.Map;

/// A scenario that is carried out while it is written. [ScenarioRun] makes the same steps of its
/// [#text].
public final class Conversation {
  private final Director director;
  private final StringBuilder text = new StringBuilder();
  private int lines;

  public Conversation(Protocol protocol) {
    this.director = new Director(protocol);
  }

  /// Appends a command, and returns its steps.
  ///
  /// @throws IllegalArgumentException if the command is invalid
  public List<Step> perform(String command) {
    append(command);
    return director.perform(new Script.Command(lines, command));
  }

  /// Begins a block with a part of the story.
  public void comment(String english, String chinese) {
    if (lines > 0) {
      append("");
    }
    append("# " + english);
    append("#zh " + chinese);
  }

  private void append(String line) {
    text.append(line).append('\n');
    lines++;
  }

  /// The servers before the first step; empty until a command has caused one.
  public Map<NodeId, NodeState> firstStates() {
    return director.firstStates();
  }

  /// The timers that run now, by server.
  public List<RunningTimer> timers() {
    return director.world().timers();
  }

  /// See [io.quorate.protocol.Engine#supporters]. A server that is down has none.
  public List<NodeId> supporters(NodeId server) {
    return director.world().supporters(server);
  }

  /// The commands and comments so far, without effects.
  public String text() {
    return text.toString();
  }

  /// The length of [#text].
  public int length() {
    return text.length();
  }
}
