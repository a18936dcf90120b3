package io.quorate.runtime.group;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.EntryIndex;
import java.util.List;

/// The basic parts of a replica. A constructor takes out those that its class needs.
///
/// @param engine only the replica steps it; other parts query it, and add inputs to the mailbox
public record GroupState(
    long group,
    Engine engine,
    Mailbox mailbox,
    KnownMembers members,
    Quiescence quiescence,
    KnownLeader leader,
    ApplyQueue applyQueue,
    HeldEntries heldEntries,
    EntryIndex entryIndex) {
  /// @param configurations see [KnownMembers#KnownMembers]
  public static GroupState create(
      NodeContext context,
      Ports.Background background,
      NodeLog log,
      Peers peers,
      long group,
      Engine engine,
      List<Configuration> configurations,
      EntryIndex entryIndex,
      Mailbox mailbox) {
    Quiescence quiescence = new Quiescence(group, mailbox, peers.heartbeats());
    ApplyQueue applyQueue = new ApplyQueue(context, background, mailbox, engine.status());
    return new GroupState(
        group,
        engine,
        mailbox,
        new KnownMembers(context.self(), configurations),
        quiescence,
        new KnownLeader(context, peers, group, quiescence),
        applyQueue,
        new HeldEntries(log.entryMemory(), log.replay(), applyQueue),
        entryIndex);
  }
}
