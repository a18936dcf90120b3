package io.quorate.simulator.recording;

import io.quorate.protocol.NodeId;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// What a user does to a live cluster.
///
/// @param at the virtual time in milliseconds
/// @param servers as many as the kind needs
record LiveAction(long at, Kind kind, List<NodeId> servers) {
  enum Kind {
    CRASH(1),
    RESTART(1),
    /// The link between two servers loses all messages.
    CUT(2),
    HEAL(2),
    /// All links of a server are cut.
    ISOLATE(1),
    /// All links are healed, and all servers run.
    REPAIR(0),
    /// A client asks this server to append a value.
    PROPOSE(1),
    /// A client asks the latest leader, if there is one.
    REQUEST(0);

    private final int servers;

    Kind(int servers) {
      this.servers = servers;
    }
  }

  LiveAction {
    servers = List.copyOf(servers);
  }

  /// @param text such as `cut 1 2`
  /// @throws IllegalArgumentException if it is invalid
  static LiveAction parse(long at, String text) {
    List<String> words = List.of(text.split(" ", -1));
    List<String> names = words.subList(1, words.size());
    List<NodeId> servers =
        LiveWorld.SERVERS.stream().filter(server -> names.contains(server.toString())).toList();
    return Stream.of(Kind.values())
        .filter(kind -> kind.name().toLowerCase(Locale.ROOT).equals(words.getFirst()))
        .filter(kind -> kind.servers == names.size() && kind.servers == servers.size())
        .findFirst()
        .map(kind -> new LiveAction(at, kind, servers))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'%s' is no action such as 'crash 1' or 'cut 1 2'".formatted(text)));
  }
}
