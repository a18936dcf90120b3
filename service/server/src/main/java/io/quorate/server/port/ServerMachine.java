package io.quorate.server.port;

import io.quorate.net.tls.Tls;
import io.quorate.runtime.NodeHandle;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.members.facts.Machine;
import java.util.ArrayList;
import java.util.List;

/// The disk and the certificates of a real server.
public record ServerMachine(ServerOptions options, NodeHandle node, FileBudget files, List<Tls> tls)
    implements Machine {

  @Override
  public List<String> shortages() {
    List<String> shortages = new ArrayList<>();
    if (node.logIsFull()) {
      // A store that cannot open a file acts as on a full disk.
      files.shortage().ifPresent(shortages::add);
      shortages.add(
          "the disk with %s is full; delete keys and compact, or free other space on it"
              .formatted(options.walFolder().orElse(options.dataFolder())));
    }
    return shortages;
  }
}
