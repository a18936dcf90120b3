package io.quorate.runtime.replica;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;
import io.quorate.runtime.group.Mailbox;
import io.quorate.runtime.port.NodeContext;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Flow control for the elections of a node's groups.
///
/// After a restart or the failure of a peer, hundreds of election timers expire together. If all
/// these groups campaigned at once, slow nodes would need longer than an election timeout for the
/// requests, and the groups would start over without end. So a group whose timer has expired waits
/// for its turn. It gets it when a quorum of its voters has fewer than [#WINDOW] unanswered
/// requests of this node. Elections thus begin as fast as the peers answer. A failed peer delays
/// only the groups that have no quorum without it.
///
/// The engine learns of the expiry only with its turn, and after the messages that have arrived
/// until then. If one of them restarts the timer, the expiry is void. Meanwhile the replica votes,
/// and counts late answers to its previous campaign.
///
/// Owned by the node's thread.
public final class ElectionTurns {
  /// The number of groups whose request a peer may not have answered.
  static final int WINDOW = 64;

  private final NodeId self;
  private final long timeoutNanos;

  /// In the order of their expiry.
  private final SortedSet<Turn> waiting =
      new TreeSet<>(
          Comparator.<Turn>comparingLong(turn -> turn.expiredAt)
              .thenComparingLong(turn -> turn.rank));

  /// By peer, the groups whose request it has not answered, and when each request counts as lost.
  private final Map<NodeId, SequencedMap<Turn, Long>> unanswered = new TreeMap<>();

  /// Whether a group has begun to wait, or a full window has got room, since the last run.
  private boolean hasChanged;

  ElectionTurns(NodeContext context) {
    this.self = context.self();
    this.timeoutNanos = context.electionTimeoutNanos();
  }

  Turn forGroup(long group, Engine engine, Mailbox mailbox) {
    return new Turn(group, engine, mailbox);
  }

  /// Starts the campaigns for which there is room. To be called when the replicas have taken their
  /// inputs.
  ///
  /// @return whether some replica needs another step
  public boolean run(long now) {
    if (waiting.isEmpty()) {
      return false;
    }
    unanswered.values().forEach(window -> forgetLost(window, now));
    if (!hasChanged) {
      return false;
    }
    hasChanged = false;
    int waitingBefore = waiting.size();
    for (Iterator<Turn> turns = waiting.iterator(); turns.hasNext(); ) {
      Turn turn = turns.next();
      if (!turn.mailbox.isOpen() || turn.tryBegin(now)) {
        turn.isWaiting = false;
        turns.remove();
      }
    }
    return waiting.size() < waitingBefore;
  }

  /// When [#run] has something to do next, at the latest.
  public long nextDeadline() {
    if (waiting.isEmpty()) {
      return Long.MAX_VALUE;
    }
    return unanswered.values().stream()
        .filter(window -> !window.isEmpty())
        .mapToLong(window -> window.firstEntry().getValue())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /// There is a new connection to a peer, so the peer will not answer earlier requests.
  public void connected(NodeId peer) {
    forgetLost(windowOf(peer), Long.MAX_VALUE);
  }

  private void forgetLost(SequencedMap<Turn, Long> window, long now) {
    while (!window.isEmpty() && window.firstEntry().getValue() <= now) {
      window.firstEntry().getKey().leave(window);
    }
  }

  private SequencedMap<Turn, Long> windowOf(NodeId peer) {
    return unanswered.computeIfAbsent(peer, _ -> new LinkedHashMap<>());
  }

  private boolean hasRoom(NodeId voter) {
    return voter.equals(self) || windowOf(voter).size() < WINDOW;
  }

  /// The place of one group in the queue and in the windows.
  final class Turn {
    private final Engine engine;
    private final Mailbox mailbox;

    /// Orders groups whose timers expire in the same run. Each node has another order, so that they
    /// do not all campaign for the same groups first. No two groups have the same rank.
    private final long rank;

    private boolean isWaiting;
    private long expiredAt;
    private Configuration members = Configuration.UNKNOWN;

    /// The number of windows that contain this group.
    private int windows;

    private Turn(long group, Engine engine, Mailbox mailbox) {
      this.engine = engine;
      this.mailbox = mailbox;
      this.rank = scramble(group + scramble(self.value()));
    }

    /// The election timer has expired.
    void request(long now) {
      if (!isWaiting) {
        isWaiting = true;
        expiredAt = now;
        members = engine.status().configuration();
        waiting.add(this);
        hasChanged = true;
      }
    }

    /// The engine has restarted or stopped the timer.
    void withdraw() {
      if (isWaiting) {
        isWaiting = false;
        waiting.remove(this);
      }
    }

    /// A message of this group has arrived from a peer.
    void heardFrom(NodeId peer) {
      if (windows > 0) {
        leave(windowOf(peer));
      }
    }

    /// A replica without a vote only asks who leads, and needs no room.
    private boolean tryBegin(long now) {
      if (members.isVoter(self)) {
        if (!members.isQuorum(ElectionTurns.this::hasRoom)) {
          return false;
        }
        for (NodeId voter : members.allVoters()) {
          if (!voter.equals(self) && hasRoom(voter)) {
            enter(windowOf(voter), now);
          }
        }
      }
      mailbox.add(new Input.Expired(Timer.ELECTION));
      return true;
    }

    private void enter(SequencedMap<Turn, Long> window, long now) {
      if (window.putLast(this, now + timeoutNanos) == null) {
        windows++;
      }
    }

    private void leave(SequencedMap<Turn, Long> window) {
      if (window.remove(this) != null) {
        windows--;
        hasChanged |= window.size() == WINDOW - 1;
      }
    }
  }

  /// A permutation of the numbers that keeps nothing of their order.
  private static long scramble(long number) {
    long product = number * 0x9e3779b97f4a7c15L;
    return (product ^ (product >>> 32)) * 0x9e3779b97f4a7c15L;
  }
}
