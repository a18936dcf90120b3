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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks all members about their replicas. Any member can poll, also without a leader. Needs cluster
/// version 0.5. Thread-safe.
///
/// The planner's request has the stamp of the report that it knows. If that still holds, the
/// response is empty. A health check's request is one byte. Both reports include the member's
/// health. Members of release 0.5 never send that, and those of 0.6 only to a health check.
public final class MemberPoll {
  private static final Logger LOG = LoggerFactory.getLogger(MemberPoll.class);
  private static final String METHOD = "placement.report";
  private static final Bytes WITH_HEALTH = Bytes.wrap(new byte[] {1});

  /// How long a poll waits if a client waits for the poll.
  private static final Duration CLIENT_WAIT = Duration.ofSeconds(1);

  /// A poll waits only for this part of its time for a member that has missed the previous one.
  private static final int SILENT_WAIT_DIVISOR = 4;

  private final ClusterState state;
  private final MemberCalls calls;
  private final Scheduler scheduler;

  /// The members whose last call has failed. Owned by the node's thread.
  private final Set<NodeId> silent = new HashSet<>();

  /// Describes the replicas of this member. Called on the node's thread.
  public interface Reporter {
    MemberReport report(long nowNanos, Bytes health);

    /// Answers the planner: whether its report with this stamp still holds.
    boolean confirms(long stamp);
  }

  /// @param health encodes the health of this member, on the node's thread
  public MemberPoll(
      ClusterState state,
      MemberCalls calls,
      Scheduler scheduler,
      Reporter reporter,
      Supplier<Bytes> health) {
    this.state = state;
    this.calls = calls;
    this.scheduler = scheduler;
    calls.serve(METHOD, (_, request, respond) -> respond.accept(answer(request, reporter, health)));
  }

  private Bytes answer(Bytes request, Reporter reporter, Supplier<Bytes> health) {
    if (request.length() >= Long.BYTES
        && reporter.confirms(Decoder.of(request, IllegalArgumentException::new).u64())) {
      return Bytes.EMPTY;
    }
    return reporter
        .report(scheduler.nanoTime(), request.isEmpty() ? Bytes.EMPTY : health.get())
        .encode();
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
    private final Map<NodeId, MemberReport> answers = new TreeMap<>();

    OpenPoll(@Nullable PlacementReport known, Consumer<PlacementReport> reply) {
      this.known = known;
      this.reply = reply;
    }

    /// @param request unless a report is known
    void begin(List<NodeId> members, Bytes request, Duration timeout) {
      awaited.addAll(members);
      awaited.add(calls.self());
      silent.retainAll(awaited);
      for (NodeId member : List.copyOf(awaited)) {
        calls.call(
            member,
            METHOD,
            known == null ? request : stampOf(member, known),
            timeout,
            outcome -> receive(member, outcome));
        if (silent.contains(member)) {
          scheduler.schedule(timeout.dividedBy(SILENT_WAIT_DIVISOR), () -> stopAwaiting(member));
        }
      }
    }

    private static Bytes stampOf(NodeId member, PlacementReport known) {
      MemberReport earlier = known.answers().get(member);
      return new Encoder().u64(earlier == null ? MemberReport.NO_STAMP : earlier.stamp()).toBytes();
    }

    private void receive(NodeId member, Outcome<Bytes> outcome) {
      silent.add(member);
      if (outcome instanceof Outcome.Done(var answer, _)) {
        try {
          MemberReport earlier = known == null ? null : known.answers().get(member);
          answers.put(
              member, earlier != null && answer.isEmpty() ? earlier : MemberReport.decode(answer));
          silent.remove(member);
        } catch (IOException e) {
          LOG.warn("cannot read the report of member {}: {}", member, e.getMessage());
        }
      }
      stopAwaiting(member);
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
