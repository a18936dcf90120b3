package io.quorate.server.service.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.state.KvSnapshot;
import io.quorate.kv.state.KvStore;
import io.quorate.server.cluster.AuthCommand;
import io.quorate.server.cluster.AuthState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Users and keys change while a backup reads them.
class BackupContentTest {
  private static final int BACKUPS = 300;

  /// A moment of the cluster.
  private record Moment(long keysRevision, AuthState users) {}

  /// A cluster in which something changes before and after each read, and a server that does not
  /// know the last users.
  private static final class Cluster implements BackupContent.Source {
    private final RandomGenerator random;
    private final KvStore store = new KvStore();
    private final List<Moment> moments = new ArrayList<>();
    private AuthState users = AuthState.INITIAL;

    Cluster(RandomGenerator random) {
      this.random = random;
      moments.add(new Moment(store.revision(), users));
    }

    /// Each user writes a key.
    private void proceed() {
      for (int i = random.nextInt(3); i > 0; i--) {
        if (random.nextInt(4) == 0) {
          users = users.after(new AuthCommand.AddUser("user" + moments.size(), Optional.empty()));
        } else {
          var _ = store.apply(new Command.Put(Bytes.utf8("key"), Bytes.utf8(users.toString())));
        }
        moments.add(new Moment(store.revision(), users));
      }
    }

    @Override
    public AuthState knownUsers() {
      return moments.get(Math.max(0, moments.size() - 1 - random.nextInt(3))).users();
    }

    @Override
    public AuthState users() {
      proceed();
      AuthState read = users;
      proceed();
      return read;
    }

    @Override
    public KvSnapshot keys() {
      proceed();
      KvSnapshot read = store.snapshot();
      proceed();
      return read;
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void keys_and_users_are_those_of_one_moment(long seed) {
    Cluster cluster = new Cluster(new SplittableRandom(seed));
    for (int i = 0; i < BACKUPS; i++) {
      int begin = cluster.moments.size() - 1;
      BackupContent content = BackupContent.read(cluster);
      assertThat(cluster.moments.subList(begin, cluster.moments.size()))
          .contains(new Moment(content.keys().revision(), content.users()));
    }
  }
}
