package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.runtime.Outcome;
import io.quorate.server.cluster.AuthAnswer;
import io.quorate.server.cluster.AuthCommand;
import io.quorate.testsupport.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A member restarts while the other one is down.
@Timeout(60)
class UsersAfterRestartTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_member_without_a_leader_knows_that_clients_must_log_in(EngineName engine)
      throws Exception {
    List<Integer> ports = FreePorts.find(2);
    try (TestServer a = TestServer.ofTwo("a", ports, engine, folder.resolve("a"));
        TestServer b = TestServer.ofTwo("b", ports, engine, folder.resolve("b"))) {
      a.await("both members", () -> a.server().ready().isDone() && b.server().ready().isDone());
      change(a, new AuthCommand.AddUser("root", Optional.empty()));
      change(a, new AuthCommand.AddRole("root"));
      change(a, new AuthCommand.GrantRole("root", "root"));
      long enabledAt = change(a, AuthCommand.Enable.create());
      b.await(
          "a snapshot with the users",
          () -> b.server().core().cluster().status().snapshotIndex() >= enabledAt);
    }
    try (TestServer b = TestServer.ofTwo("b", ports, engine, folder.resolve("b"))) {
      assertThat(b.server().core().calls().requiresUsers()).isTrue();
    }
  }

  /// Returns the index of the command.
  private static long change(TestServer server, AuthCommand command) throws Exception {
    var outcome =
        server.server().core().cluster().submit(command.encode()).get(20, TimeUnit.SECONDS);
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    var done = (Outcome.Done<?>) outcome;
    assertThat(done.result()).isInstanceOf(AuthAnswer.Changed.class);
    return done.index();
  }
}
