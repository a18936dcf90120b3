package io.quorate.server.start.join;

import io.grpc.Status;
import io.quorate.bytes.ControlCharacters;
import io.quorate.net.HostPort;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.server.call.audit.AuditLog;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberAnswer;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.members.change.MemberErrors;
import io.quorate.server.members.change.Membership;
import io.quorate.server.members.facts.HealthChecks;
import io.quorate.server.start.join.JoinAnswer.Admitted;
import io.quorate.server.start.join.JoinAnswer.Empty;
import io.quorate.server.start.join.JoinAnswer.Founded;
import io.quorate.server.start.join.JoinAnswer.IdUsed;
import io.quorate.server.start.join.JoinAnswer.Wait;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member's side of joining. It answers each [JoinRequest] at once from its own state, and tries
/// to admit the applicant meanwhile, which asks until it finds itself among the members.
///
/// 1. Check the [JoinRules], and note the version of the members.
/// 2. Dial the applicant's addresses. If it answers there, then its predecessor does not run there,
///    and the request is not a late one of a disk that is lost by now.
/// 3. Poll the members. Each keyspace of a predecessor needs a majority without it, because its
///    disk may only be unmounted, and a replaced member cannot return.
/// 4. Change the members, unless they have changed since step 1. So a stale state decides nothing.
///
/// Used on the node's thread.
public final class JoinService {
  private static final Logger LOG = LoggerFactory.getLogger(JoinService.class);
  private static final int APPLICANTS_MAX = 16;

  /// A poll covers all keyspaces, and an applicant may wait for hours.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

  private static final String UNDER_WAY = "it is changing the members";

  /// Sends a request to a peer port.
  public interface Dialer {
    /// @param reply called once, on the node's thread
    void ask(HostPort address, JoinRequest request, Consumer<JoinAnswer> reply);
  }

  private final ServerOptions options;
  private final long clusterId;
  private final ClusterState state;
  private final Group<?, ?> cluster;
  private final Supplier<ClusterVersion> version;
  private final Membership membership;
  private final HealthChecks health;
  private final Scheduler scheduler;
  private final AuditLog audit;
  private final Dialer dialer;
  private final JoinRules rules;

  /// The ids of the applicants for which an attempt is under way.
  private final Set<Long> attempts = new HashSet<>();

  /// How the last attempt for each of the latest applicants has ended.
  private final SequencedMap<Long, String> obstacles = new LinkedHashMap<>();

  @SuppressWarnings("exports") // only this module creates it
  public JoinService(
      ServerOptions options,
      long clusterId,
      ClusterState state,
      Group<?, ?> cluster,
      Supplier<ClusterVersion> version,
      Membership membership,
      HealthChecks health,
      Scheduler scheduler,
      AuditLog audit,
      Dialer dialer) {
    this.options = options;
    this.clusterId = clusterId;
    this.state = state;
    this.cluster = cluster;
    this.version = version;
    this.membership = membership;
    this.health = health;
    this.scheduler = scheduler;
    this.audit = audit;
    this.dialer = dialer;
    this.rules = new JoinRules(options, state);
  }

  /// @param hasCertificate whether the applicant has shown a peer certificate
  public JoinAnswer answer(JoinRequest request, boolean hasCertificate) {
    long id = request.member().id();
    Optional<Member> listed =
        state.members().stream().filter(member -> member.id() == id).findFirst();
    if (state.hasRemoved(id)
        || listed
            .filter(member -> member.hasStarted() || !member.sharesAddressWith(request.member()))
            .isPresent()) {
      return new IdUsed();
    }
    if (options.cluster().drawnIds().containsValue(id)) {
      return new Founded(options.cluster().drawnIds());
    }
    if (listed.isPresent()) {
      return new Admitted(clusterId, state.members());
    }
    Optional<String> refusal = unavailability().or(() -> rules.refusal(request, hasCertificate));
    if (refusal.isEmpty() && attempts.size() < APPLICANTS_MAX && attempts.add(id)) {
      long basis = state.membersVersion();
      Optional<Member> predecessor = rules.predecessorOf(request.member());
      Runnable admit = () -> admit(basis, request.member(), predecessor);
      dial(
          request,
          request.member().peerAddresses().iterator(),
          () ->
              predecessor.ifPresentOrElse(
                  former -> checkKeyspaces(request.member(), former, admit), admit));
    }
    return new Wait(refusal.orElse(obstacles.getOrDefault(id, UNDER_WAY)));
  }

  private Optional<String> unavailability() {
    if (cluster.status().engine().leader().isEmpty() || state.members().isEmpty()) {
      return Optional.of(
          "it has data, but no leader; start the other members, or if most have lost their disks, stop them and see 'quorate recover-quorum --help'");
    }
    return ClusterState.supportsTimelines(version.get())
        ? Optional.empty()
        : Optional.of(
            "joining needs cluster version 0.6, and all members must connect to raise it; finish the upgrade, restore this server like the other founders, or remove its former member and add it by hand");
  }

  private void dial(JoinRequest request, Iterator<HostPort> addresses, Runnable then) {
    if (!addresses.hasNext()) {
      then.run();
      return;
    }
    HostPort address = addresses.next();
    dialer.ask(
        address,
        request,
        answer -> {
          if (answer instanceof Empty empty && empty.id() == request.member().id()) {
            dial(request, addresses, then);
          } else {
            end(
                request.member(),
                "it does not find this server at %s; check --initial-advertise-peer-urls, the certificate, and that no other server runs there"
                    .formatted(address));
          }
        });
  }

  /// The groups on all members check the removal themselves.
  private void checkKeyspaces(Member applicant, Member predecessor, Runnable then) {
    health.check(view -> {
      Optional<String> stranded = view.keyspaceWithoutMajorityOn(new NodeId(predecessor.id()));
      if (stranded.isEmpty()) {
        then.run();
        return;
      }
      note(
          applicant,
          "keyspace %s has no majority without this member's former disk; start its other members, bring back a disk, or run 'quorate keyspace restore --replace' or 'quorate keyspace drop --force'"
              .formatted(stranded.get()));
      scheduler.schedule(POLL_INTERVAL, () -> attempts.remove(applicant.id()));
    });
  }

  private void admit(long basis, Member applicant, Optional<Member> predecessor) {
    boolean isLearner = predecessor.filter(Member::learner).isPresent();
    OptionalLong replaced = predecessor.stream().mapToLong(Member::id).findFirst();
    membership.admit(
        basis,
        Member.added(applicant.id(), applicant.peerUrls(), isLearner),
        replaced,
        outcome -> {
          if (outcome instanceof Outcome.Done(var answer, _)
              && (answer instanceof MemberAnswer.Members
                  || answer instanceof MemberAnswer.NotFollowed)) {
            LOG.info(
                "added {} as member {}{}",
                ControlCharacters.escape(applicant.name()),
                Long.toHexString(applicant.id()),
                predecessor
                    .map(member -> " in place of its former self %x".formatted(member.id()))
                    .orElse(""));
            audit.noteJoin(applicant, replaced);
          }
          end(
              applicant,
              outcome instanceof Outcome.Done(var answer, _)
                  ? describe(answer)
                  : "it reaches no leader");
        });
  }

  private static String describe(MemberAnswer answer) {
    return switch (answer) {
      case MemberAnswer.Members _, MemberAnswer.NotFollowed _, MemberAnswer.Draining _ -> UNDER_WAY;
      case MemberAnswer.Refusal refusal -> describe(MemberErrors.of(refusal));
      case MemberAnswer.Objection(var reason) -> describe(MemberErrors.of(reason));
      case MemberAnswer.LastCopy copy -> describe(MemberErrors.of(copy));
      case MemberAnswer.NoLeader group -> describe(MemberErrors.of(group));
    };
  }

  private static String describe(Status refusal) {
    return "it cannot change the members yet (%s)".formatted(refusal.getDescription());
  }

  private void end(Member applicant, String obstacle) {
    attempts.remove(applicant.id());
    note(applicant, obstacle);
  }

  private void note(Member applicant, String obstacle) {
    obstacles.putLast(applicant.id(), obstacle);
    if (obstacles.size() > APPLICANTS_MAX) {
      obstacles.pollFirstEntry();
    }
  }
}
