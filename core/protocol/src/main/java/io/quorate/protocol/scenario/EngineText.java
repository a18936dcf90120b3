package io.quorate.protocol.scenario;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Content;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.RequestId;
import java.time.Duration;
import java.util.List;

/// What the engines' options and log entries look like in a scenario.
public final class EngineText {
  private EngineText() {}

  /// @param words such as `windowBytes=100`
  public static EngineOptions options(List<String> words) {
    EngineOptions options = EngineOptions.DEFAULT;
    int maxMessageBytes = options.maxMessageBytes();
    long windowBytes = options.windowBytes();
    Duration heartbeatInterval = options.heartbeatInterval();
    boolean quiesces = false;
    for (String word : words) {
      int value = Integer.parseInt(word.substring(word.indexOf('=') + 1));
      switch (word.substring(0, Math.max(0, word.indexOf('=')))) {
        case "maxMessageBytes" -> maxMessageBytes = value;
        case "windowBytes" -> windowBytes = value;
        case "heartbeatMillis" -> heartbeatInterval = Duration.ofMillis(value);
        case "quiesces" -> quiesces = value == 1;
        default -> throw new IllegalArgumentException("unknown option " + word);
      }
    }
    EngineOptions given =
        new EngineOptions(
            options.electionTimeout(), heartbeatInterval, maxMessageBytes, windowBytes);
    return quiesces ? given.withQuiescence() : given;
  }

  /// The content of an entry whose place in the log is written before: `:foo` is a command,
  /// `={1,2,3}` a configuration, and nothing a no-op.
  ///
  /// @param id its epoch and index
  public static Content content(String entry, RequestId id) {
    int end = entry.indexOf(':');
    if (end >= 0) {
      return new Content.Command(id, Bytes.utf8(entry.substring(end + 1)));
    }
    end = entry.indexOf('=');
    return end >= 0
        ? new Content.Membership(id, MembersText.parse(entry.substring(end + 1)))
        : new Content.NoOp(id.origin());
  }
}
