package io.quorate.server.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.SnapshotRequest;
import io.quorate.server.auth.Access;
import org.junit.jupiter.api.Test;

class RequiredAccessTest {
  @Test
  void a_backup_needs_no_leader_but_does_not_rely_on_old_users_if_there_is_one() {
    SnapshotRequest backup = SnapshotRequest.getDefaultInstance();
    assertThat(RequiredAccess.worksWithoutLeader(backup)).isTrue();
    assertThat(RequiredAccess.acceptsOldUsers(backup)).isFalse();
  }

  @Test
  void only_serializable_requests_accept_old_users() {
    RangeRequest read = RangeRequest.getDefaultInstance();
    assertThat(RequiredAccess.acceptsOldUsers(read)).isFalse();
    assertThat(RequiredAccess.acceptsOldUsers(read.toBuilder().setSerializable(true).build()))
        .isTrue();
    assertThat(RequiredAccess.worksWithoutLeader(PutRequest.getDefaultInstance())).isFalse();
  }

  @Test
  void leases_in_the_keyspace_of_zookeeper_need_the_right_to_write_there() {
    LeaseGrantRequest grant = LeaseGrantRequest.getDefaultInstance();
    assertThat(RequiredAccess.of(grant, "default")).isEqualTo(Access.General.ANY_USER);
    assertThat(RequiredAccess.of(grant, "zookeeper"))
        .isInstanceOfSatisfying(Access.Keys.class, keys -> assertThat(keys.written()).hasSize(1));
  }
}
