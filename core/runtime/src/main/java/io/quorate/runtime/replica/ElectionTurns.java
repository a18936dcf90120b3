package io.quorate.runtime.replica;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;
import io.quorate.runtime.group.Mailbox;
import io.quorate.runtime.port.NodeContext;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Flow control for the elections of a node's groups.
///
/// After a restart or the failure of a peer, hundreds of election timers expire together. If all
/// these groups campaigned at once, slow nodes would need longer than an election timeout for the
/// requests, and the groups would start over without end. So a group whose timer has expired waits
/// for its turn. It gets it when a quorum of its voters has room in its [RequestWindow]. Elections
/// thus begin as fast as the peers answer. A failed peer delays only the groups that have no quorum
/// without it.
///
/// The engine learns of the expiry only with its turn, and after the messages that have arrived
/// until then. If one of them restarts the timer, the expiry is void. Meanwhile the replica votes,
/// and counts late answers to its previous campaign.
///
/// Owned by the node's thread.
public final class ElectionTurns {
  /// So many groups that a node hosts first never wait behind later ones. In a server these are the
  /// cluster's own groups, without which it does not become ready.
  private static final int URGENT_GROUPS = 3;

  private static final Comparator<Turn> ORDER =
      Comparator.<Turn, Boolean>comparing(turn -> !turn.isUrgent)
          .thenComparingLong(turn -> turn.expiredAt)
          .thenComparingLong(turn -> turn.rank);

  private final NodeId self;
  private final long timeoutNanos;

  /// By their members: if the first group of a queue has no room, a run skips all the others. No
  /// queue is empty.
  private final Map<Configuration, SortedSet<Turn>> waiting = new LinkedHashMap<>();

  private final Map<NodeId, RequestWindow<Turn>> windows = new TreeMap<>();

  /// Whether a group has begun to wait, or a window has got room, since the last run.
  private boolean hasChanged;

  private long hostedCount;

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
    windows.values().forEach(window -> hasChanged |= window.forgetLost(now));
    if (!hasChanged) {
      return false;
    }
    hasChanged = false;
    Queue<SortedSet<Turn>> queues =
        new PriorityQueue<>(Comparator.comparing((SortedSet<Turn> queue) -> queue.first(), ORDER));
    queues.addAll(waiting.values());
    boolean hasBegun = false;
    while (!queues.isEmpty()) {
      SortedSet<Turn> queue = queues.remove();
      Turn turn = queue.first();
      if (!turn.mailbox.isOpen() || turn.tryBegin(now)) {
        turn.withdraw();
        hasBegun = true;
        if (!queue.isEmpty()) {
          queues.add(queue);
        }
      }
    }
    return hasBegun;
  }

  /// When [#run] has something to do next, at the latest.
  public long nextDeadline() {
    if (waiting.isEmpty()) {
      return Long.MAX_VALUE;
    }
    return windows.values().stream()
        .mapToLong(RequestWindow::nextLoss)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /// There is a new connection to a peer, so the peer will not answer earlier requests.
  public void connected(NodeId peer) {
    windows.remove(peer);
    hasChanged = true;
  }

  private RequestWindow<Turn> windowOf(NodeId peer) {
    return windows.computeIfAbsent(peer, _ -> new RequestWindow<>(timeoutNanos));
  }

  private boolean hasRoom(NodeId voter) {
    return voter.equals(self) || windowOf(voter).hasRoom();
  }

  /// The place of one group in the queue and in the windows.
  final class Turn {
    private final Engine engine;
    private final Mailbox mailbox;

    /// Orders groups whose timers expire in the same run. Each node has another order, so that they
    /// do not all campaign for the same groups first. No two groups have the same rank.
    private final long rank;

    private final boolean isUrgent = hostedCount++ < URGENT_GROUPS;
    private boolean isWaiting;
    private long expiredAt;
    private Configuration members = Configuration.UNKNOWN;

    /// Whether the group has gone to the end of the queue since its timer expired.
    private boolean hasGivenWay;

    /// The peers that were asked, and of which the engine has not got a message since.
    private final Set<NodeId> asked = new TreeSet<>();

    private final SortedSet<NodeId> heard = new TreeSet<>();

    private Turn(long group, Engine engine, Mailbox mailbox) {
      this.engine = engine;
      this.mailbox = mailbox;
      this.rank = scramble(group + scramble(self.value()));
    }

    /// The election timer has expired.
    void request(long now) {
      if (!isWaiting) {
        isWaiting = true;
        hasGivenWay = false;
        expiredAt = now;
        members = engine.status().configuration();
        waiting.computeIfAbsent(members, _ -> new TreeSet<>(ORDER)).add(this);
        hasChanged = true;
      }
    }

    /// The engine has restarted or stopped the timer.
    void withdraw() {
      if (isWaiting) {
        isWaiting = false;
        SortedSet<Turn> queue = Objects.requireNonNull(waiting.get(members));
        queue.remove(this);
        if (queue.isEmpty()) {
          waiting.remove(members);
        }
      }
    }

    /// A message of this group has arrived from a peer.
    void heardFrom(NodeId peer) {
      if (isWaiting || asked.contains(peer)) {
        heard.add(peer);
      }
    }

    /// The replica takes its messages. One that is no answer is most likely a rival's request. Then
    /// a waiting group goes to the end of the queue, once, since the rival will have won by then.
    void step(long now) {
      while (!heard.isEmpty()) {
        NodeId peer = heard.removeFirst();
        if (asked.remove(peer)) {
          hasChanged |= windowOf(peer).answered(this, now);
        } else if (isWaiting && !hasGivenWay) {
          withdraw();
          request(now);
          hasGivenWay = true;
        }
      }
    }

    /// A replica without a vote only asks who leads, and needs no room.
    private boolean tryBegin(long now) {
      if (members.isVoter(self)) {
        if (!members.isQuorum(ElectionTurns.this::hasRoom)) {
          return false;
        }
        asked.retainAll(members.allVoters());
        for (NodeId voter : members.allVoters()) {
          if (!voter.equals(self) && hasRoom(voter)) {
            windowOf(voter).sent(this, now);
            asked.add(voter);
          }
        }
      }
      mailbox.add(new Input.Expired(Timer.ELECTION));
      return true;
    }
  }

  /// A permutation of the numbers that keeps nothing of their order.
  private static long scramble(long number) {
    long product = number * 0x9e3779b97f4a7c15L;
    return (product ^ (product >>> 32)) * 0x9e3779b97f4a7c15L;
  }
}
