package io.quorate.server.service.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.EtcdUsers;
import io.quorate.bytes.Bytes;
import io.quorate.server.cluster.AuthCommand;
import io.quorate.server.cluster.AuthState;
import io.quorate.server.cluster.user.KeyRange;
import io.quorate.server.cluster.user.Permission;
import io.quorate.server.cluster.user.User;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupUsersTest {
  private static final Bytes KEY = Bytes.utf8("key");

  private static AuthState users() {
    return AuthState.INITIAL
        .after(new AuthCommand.AddUser("root", Optional.of("hash")))
        .after(new AuthCommand.GrantRole("root", "root"))
        .after(new AuthCommand.AddUser("tea", Optional.empty()))
        .after(new AuthCommand.AddRole("reader"))
        .after(new AuthCommand.GrantRole("tea", "reader"))
        .after(
            new AuthCommand.GrantPermission(
                "reader", Permission.READ, new KeyRange("default", KEY, Bytes.EMPTY)))
        .after(
            new AuthCommand.GrantPermission(
                "reader", Permission.WRITE, new KeyRange("orders", KEY, Bytes.EMPTY)))
        .after(new AuthCommand.Enable(Bytes.utf8("secret")));
  }

  @Test
  void a_restored_cluster_has_the_users_without_the_secret() {
    AuthState before = users();
    AuthState after = BackupUsers.restore(BackupUsers.of(before, "default"), "default", 100);
    assertThat(after.enabled()).isTrue();
    assertThat(after.needsSecret()).isTrue();
    assertThat(after.revision()).isEqualTo(before.revision() + 100);
    assertThat(after.users().keySet()).containsExactly("root", "tea");
    assertThat(after.user("root").flatMap(User::passwordHash)).contains("hash");
    assertThat(after.user("root")).map(User::isRoot).contains(true);
    assertThat(after.user("tea").orElseThrow().passwordHash()).isEmpty();
    assertThat(after.user("tea").orElseThrow().roles()).containsExactly("reader");
  }

  /// In etcd's format, a permission has no keyspace.
  @Test
  void a_backup_has_the_permissions_for_its_own_keyspace() {
    EtcdUsers orders = BackupUsers.of(users(), "orders");
    AuthState after = BackupUsers.restore(orders, "default", 0);
    assertThat(after.role("reader").orElseThrow().permissions())
        .containsOnlyKeys(new KeyRange("default", KEY, Bytes.EMPTY))
        .containsValue(Permission.WRITE);
  }

  @Test
  void backups_of_several_keyspaces_add_up_to_the_permissions_of_all() {
    AuthState main = BackupUsers.restore(BackupUsers.of(users(), "default"), "default", 0);
    AuthState orders = BackupUsers.restore(BackupUsers.of(users(), "orders"), "orders", 0);
    assertThat(BackupUsers.withPermissionsOf(orders, main).roles()).isEqualTo(users().roles());
  }

  @Test
  void a_cluster_without_users_stays_so() {
    EtcdUsers none = BackupUsers.of(AuthState.INITIAL, "default");
    assertThat(BackupUsers.restore(none, "default", 100)).isEqualTo(AuthState.INITIAL);
  }
}
