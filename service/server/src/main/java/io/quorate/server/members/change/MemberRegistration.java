package io.quorate.server.members.change;

import io.quorate.bytes.Backoff;
import io.quorate.bytes.system.Retry;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import io.quorate.server.cluster.AuthCommand;
import io.quorate.server.cluster.AuthState;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterCommand;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberCommand;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Registers a started server in [ClusterState]: submits the list of founders if the server is one
/// of them, then its name and client addresses. The first server of a restored cluster also creates
/// the secret for tokens.
public final class MemberRegistration {
  private static final Backoff BACKOFF = Backoff.constant(Duration.ofMillis(500));

  private final ClusterState state;
  private final Group<ClusterState, ClusterAnswer> cluster;
  private final Scheduler scheduler;

  /// @param state this server's replica of the state of `cluster`
  public MemberRegistration(
      ClusterState state, Group<ClusterState, ClusterAnswer> cluster, Scheduler scheduler) {
    this.state = state;
    this.cluster = cluster;
    this.scheduler = scheduler;
  }

  /// Retries until the registration is committed, then calls `done`.
  ///
  /// @param founders peer URLs of the founders by id; empty if this server joins an existing
  ///   cluster
  /// @param name name of this server
  /// @param enablesAuth whether a founder of a new cluster first enables authentication
  public void begin(
      Map<Long, List<String>> founders,
      String name,
      List<String> clientUrls,
      boolean enablesAuth,
      Runnable done) {
    long self = cluster.status().engine().self().value();
    MemberCommand publish = new MemberCommand.Publish(self, name, clientUrls);
    Runnable register = () -> submitUntilDone(publish, () -> createSecret(done));
    if (founders.isEmpty()) {
      register.run();
    } else {
      List<Member> members = new ArrayList<>();
      founders.forEach((id, urls) -> members.add(Member.added(id, urls, false)));
      submitUntilDone(
          new MemberCommand.FoundCluster(members),
          enablesAuth ? () -> enableAuth(register) : register);
    }
  }

  /// Only until a founder has registered, so that a restart does not undo `auth disable`.
  private void enableAuth(Runnable done) {
    if (!state.isNew() || state.auth().enabled()) {
      done.run();
      return;
    }
    Runnable enable = () -> submitUntilDone(AuthCommand.Enable.create(scheduler::random), done);
    submitUntilDone(
        new AuthCommand.AddUser(AuthState.ROOT, Optional.empty()),
        () -> submitUntilDone(new AuthCommand.GrantRole(AuthState.ROOT, AuthState.ROOT), enable));
  }

  private void createSecret(Runnable done) {
    if (state.auth().needsSecret()) {
      submitUntilDone(AuthCommand.Enable.create(scheduler::random), done);
    } else {
      done.run();
    }
  }

  /// Retries are safe because all these commands are idempotent.
  private void submitUntilDone(ClusterCommand command, Runnable done) {
    Retry.<Outcome<ClusterAnswer>>async(
        BACKOFF,
        scheduler,
        reply -> cluster.submit(command.encode(), reply),
        outcome -> !(outcome instanceof Outcome.Done),
        _ -> done.run());
  }
}
