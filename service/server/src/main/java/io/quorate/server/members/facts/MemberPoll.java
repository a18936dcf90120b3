package io.quorate.server.members.facts;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Outcome;
import io.quorate.server.base.peer.MemberCalls;
import io.quorate.server.cluster.ClusterState;
import io.quorate.transaction.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks all members about their replicas. Any member can poll, also without a leader. Needs cluster
/// version 0.5. Thread-safe.
///
/// The planner's request has the stamp of the report that it knows. If that still holds, the
/// response is empty. A health check's request is one byte. Both reports include the member's
/// health. Members of release 0.5 never send that, and those of 0.6 only to a health check.
///
/// From cluster version 0.7 on, each request begins with the version of the member's last report,
/// and the response lists only the replicas that may have changed since.
public final class MemberPoll {
  private static final Logger LOG = LoggerFactory.getLogger(MemberPoll.class);
  private static final String METHOD = "placement.report";
  private static final String CHANGES_METHOD = "placement.changes";
  private static final Bytes WITH_HEALTH = Bytes.wrap(new byte[] {1});

  /// How long a poll waits if a client waits for the poll.
  private static final Duration CLIENT_WAIT = Duration.ofSeconds(1);

  /// The first report on thousands of replicas may come too late for its poll. It is awaited for so
  /// long nevertheless, or each poll would ask for all of them again.
  private static final Duration LATE_REPORT_WAIT = Duration.ofSeconds(20);

  /// A poll waits only for this part of its time for a member that has missed the previous one.
  private static final int SILENT_WAIT_DIVISOR = 4;

  private final ClusterState state;
  private final MemberCalls calls;
  private final Scheduler scheduler;
  private final BooleanSupplier asksForChanges;

  /// What each member has said of itself, with its health. Owned by the node's thread.
  private final Map<NodeId, MemberReplicas> latest = new HashMap<>();

  /// The members whose last call has failed. Owned by the node's thread.
  private final Set<NodeId> silent = new HashSet<>();

  /// Describes the replicas of this member. Called on the node's thread.
  public interface Reporter {
    /// @param knownVersion see [MemberReport.Scope]; 0 for a complete report
    void report(long knownVersion, boolean hasHealth, Consumer<MemberReport> reply);

    /// Answers the planner: whether its report with this stamp still holds.
    boolean confirms(long stamp);
  }

  /// @param asksForChanges whether all members can send partial reports
  public MemberPoll(
      ClusterState state,
      MemberCalls calls,
      Scheduler scheduler,
      Reporter reporter,
      BooleanSupplier asksForChanges) {
    this.state = state;
    this.calls = calls;
    this.scheduler = scheduler;
    this.asksForChanges = asksForChanges;
    calls.serve(METHOD, (_, request, respond) -> answer(request, reporter, 0, respond));
    calls.serve(
        CHANGES_METHOD,
        (_, request, respond) -> {
          var in = Decoder.of(request, IllegalArgumentException::new);
          long version = in.u64();
          answer(in.rest(), reporter, version, respond);
        });
  }

  private static void answer(
      Bytes request, Reporter reporter, long knownVersion, Consumer<Bytes> respond) {
    if (request.length() >= Long.BYTES
        && reporter.confirms(Decoder.of(request, IllegalArgumentException::new).u64())) {
      respond.accept(Bytes.EMPTY);
    } else {
      reporter.report(knownVersion, !request.isEmpty(), report -> respond.accept(report.encode()));
    }
  }

  /// Replies within a second, on the node's thread.
  public void ask(Consumer<PlacementReport> reply) {
    calls.execute(
        () -> new OpenPoll(null, reply).begin(state.memberIds(), Bytes.EMPTY, CLIENT_WAIT));
  }

  /// Asks for the health of members, too. Called on the node's thread.
  public void askForHealth(
      List<NodeId> members, Duration timeout, Consumer<PlacementReport> reply) {
    new OpenPoll(null, reply).begin(members, WITH_HEALTH, timeout);
  }

  /// Polls for the planner.
  ///
  /// @param reply gets `known` itself if nothing has changed but sizes, rates and health
  public void askForChanges(
      PlacementReport known, Duration timeout, Consumer<PlacementReport> reply) {
    calls.execute(() -> new OpenPoll(known, reply).begin(state.memberIds(), Bytes.EMPTY, timeout));
  }

  private final class OpenPoll {
    private final @Nullable PlacementReport known;
    private final Consumer<PlacementReport> reply;
    private final SortedSet<NodeId> awaited = new TreeSet<>();
    private final Map<NodeId, MemberReplicas> answers = new TreeMap<>();

    OpenPoll(@Nullable PlacementReport known, Consumer<PlacementReport> reply) {
      this.known = known;
      this.reply = reply;
    }

    /// @param request unless a report is known
    void begin(List<NodeId> members, Bytes request, Duration timeout) {
      awaited.addAll(members);
      awaited.add(calls.self());
      silent.retainAll(awaited);
      latest.keySet().retainAll(awaited);
      for (NodeId member : List.copyOf(awaited)) {
        call(member, known == null ? request : stampOf(member, known), timeout);
        if (silent.contains(member)) {
          scheduler.schedule(timeout.dividedBy(SILENT_WAIT_DIVISOR), () -> stopAwaiting(member));
        }
      }
    }

    /// Partial reports always have the health, so that all kinds of polls share their versions.
    private void call(NodeId member, Bytes request, Duration timeout) {
      MemberReplicas base = latest.getOrDefault(member, MemberReplicas.NONE);
      boolean isBrief = request.isEmpty();
      Consumer<Outcome<Bytes>> done = outcome -> receive(member, base, isBrief, outcome);
      if (asksForChanges.getAsBoolean()) {
        Encoder out = new Encoder().u64(base.last().scope().version());
        calls.call(
            member,
            CHANGES_METHOD,
            out.raw(isBrief ? WITH_HEALTH : request).toBytes(),
            timeout.plus(LATE_REPORT_WAIT),
            done);
        scheduler.schedule(timeout, () -> giveUp(member));
      } else {
        calls.call(member, METHOD, request, timeout, done);
      }
    }

    private static Bytes stampOf(NodeId member, PlacementReport known) {
      MemberReplicas earlier = known.answers().get(member);
      return new Encoder()
          .u64(earlier == null ? MemberReport.NO_STAMP : earlier.last().stamp())
          .toBytes();
    }

    private void receive(
        NodeId member, MemberReplicas base, boolean isBrief, Outcome<Bytes> outcome) {
      if (awaited.contains(member)) {
        silent.add(member);
      }
      if (outcome instanceof Outcome.Done(var answer, _)) {
        try {
          MemberReplicas earlier = known == null ? null : known.answers().get(member);
          if (earlier != null && answer.isEmpty()) {
            answers.put(member, earlier);
          } else {
            MemberReplicas next = base.after(MemberReport.decode(answer));
            if (next.health().isPresent()) {
              latest.put(member, next);
            }
            answers.put(member, isBrief ? next.withoutHealth() : next);
          }
          silent.remove(member);
        } catch (IOException e) {
          LOG.warn("cannot read the report of member {}: {}", member, e.getMessage());
        }
      }
      stopAwaiting(member);
    }

    private void giveUp(NodeId member) {
      if (awaited.contains(member)) {
        silent.add(member);
        stopAwaiting(member);
      }
    }

    private void stopAwaiting(NodeId member) {
      if (awaited.remove(member) && awaited.isEmpty()) {
        reply.accept(
            known != null && known.answers().equals(answers)
                ? known
                : new PlacementReport(answers));
      }
    }
  }
}
