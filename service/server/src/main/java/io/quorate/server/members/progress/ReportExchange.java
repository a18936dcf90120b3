package io.quorate.server.members.progress;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.peer.Fitness;
import io.quorate.server.base.peer.MemberCalls;
import io.quorate.transaction.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends this member's [ProgressReport] to the others, and keeps theirs. The response is the
/// receiver's wall clock. The calls also keep [MemberCalls#isSuspected] current for every link.
///
/// Owned by the node's thread, except for [#reportOf].
final class ReportExchange {
  private static final Logger LOG = LoggerFactory.getLogger(ReportExchange.class);
  private static final String METHOD = "member.progress";
  private static final int REPORT_PERIODS = 3;

  /// After a start or a partition, the links of a member return at different times.
  private static final int STEADY_PERIODS = 5;

  /// While a member has a symptom, all report so often in a period.
  private static final int URGENT_REPORTS = 5;

  private static final class Peer {
    long sentAt;
    Fitness sentFitness = Fitness.FIT;
    boolean isCalled;
    long reportedAt;
    long suspectedAt;
    long clockOffsetMillis;

    Peer(long now) {
      this.suspectedAt = now;
    }
  }

  private final MemberCalls calls;
  private final Scheduler scheduler;
  private final Duration period;
  private final Map<NodeId, Peer> peers = new TreeMap<>();
  private final Map<NodeId, ProgressReport> reports = new ConcurrentHashMap<>();

  ReportExchange(MemberCalls calls, Scheduler scheduler, Duration period) {
    this.calls = calls;
    this.scheduler = scheduler;
    this.period = period;
    calls.serve(
        METHOD,
        (caller, request, respond) -> {
          receive(caller, request);
          respond.accept(new Encoder().u64(scheduler.wallMillis()).toBytes());
        });
  }

  private void receive(NodeId caller, Bytes request) {
    Peer peer = peers.get(caller);
    try {
      if (peer != null) {
        reports.put(caller, ProgressReport.decode(request));
        peer.reportedAt = scheduler.nanoTime();
      }
    } catch (IOException e) {
      LOG.warn("cannot read the progress of member {}: {}", caller, e.getMessage());
    }
  }

  /// Follows the members, and forgets old reports.
  void update(List<NodeId> members, long now) {
    peers.keySet().retainAll(members);
    reports.keySet().retainAll(members);
    for (NodeId member : members) {
      if (!member.equals(calls.self())) {
        Peer peer = peers.computeIfAbsent(member, _ -> new Peer(now));
        if (now - peer.reportedAt > REPORT_PERIODS * period.toNanos()) {
          reports.remove(member);
        }
        if (!isHeard(member)) {
          peer.suspectedAt = now;
        }
      }
    }
  }

  private boolean isHeard(NodeId member) {
    return reports.containsKey(member) && !calls.isSuspected(member);
  }

  void sendIfDue(ProgressReport own, long now) {
    boolean isUrgent =
        own.vitals().isUnusual()
            || reports.values().stream().anyMatch(report -> report.vitals().isUnusual());
    long intervalNanos = period.toNanos() / (isUrgent ? URGENT_REPORTS : 1);
    peers.forEach((member, peer) -> {
      if (!peer.isCalled
          && (now - peer.sentAt >= intervalNanos || peer.sentFitness != own.fitness())) {
        send(member, peer, own, now);
      }
    });
  }

  /// The peer reads its clock between the two readings here, so a slow call cannot fake an offset.
  private void send(NodeId member, Peer peer, ProgressReport own, long now) {
    peer.isCalled = true;
    peer.sentAt = now;
    peer.sentFitness = own.fitness();
    long before = scheduler.wallMillis();
    calls.call(
        member,
        METHOD,
        own.encode(),
        period.multipliedBy(REPORT_PERIODS),
        outcome -> {
          peer.isCalled = false;
          if (outcome instanceof Outcome.Done(var response, _)) {
            long theirs = Decoder.of(response, IllegalArgumentException::new).u64();
            peer.clockOffsetMillis =
                Math.max(0, Math.max(before - theirs, theirs - scheduler.wallMillis()));
          }
        });
  }

  /// Thread-safe.
  ProgressReport reportOf(NodeId member) {
    return reports.getOrDefault(member, ProgressReport.NONE);
  }

  /// Those of the peers that answer.
  Map<NodeId, Vitals> vitals() {
    Map<NodeId, Vitals> vitals = new TreeMap<>();
    peers.forEach((member, _) -> {
      if (isHeard(member)) {
        vitals.put(member, reportOf(member).vitals());
      }
    });
    return vitals;
  }

  Set<NodeId> steadyPeers(long now) {
    Set<NodeId> steady = new TreeSet<>();
    peers.forEach((member, peer) -> {
      if (now - peer.suspectedAt >= STEADY_PERIODS * period.toNanos()) {
        steady.add(member);
      }
    });
    return steady;
  }

  /// A link counts as broken only if a third member reaches both ends. Otherwise the peer is down.
  Set<NodeId> brokenLinks() {
    Set<NodeId> broken = new TreeSet<>();
    for (NodeId member : peers.keySet()) {
      if (calls.isSuspected(member)
          && vitals().values().stream()
              .anyMatch(third -> third.steadyPeers().containsAll(List.of(calls.self(), member)))) {
        broken.add(member);
      }
    }
    return broken;
  }

  /// More than half of the peers that answer have clocks that differ at least by this.
  Duration clockOffset() {
    List<Long> offsets = new ArrayList<>();
    peers.forEach((member, peer) -> {
      if (isHeard(member)) {
        offsets.add(peer.clockOffsetMillis);
      }
    });
    Collections.sort(offsets);
    return offsets.isEmpty()
        ? Duration.ZERO
        : Duration.ofMillis(offsets.get((offsets.size() - 1) / 2));
  }
}
