package io.quorate.server.keyspace.hosting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.memory.Account;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import org.junit.jupiter.api.Test;

class ReplicaMemoryTest {
  private final Account resident = new Account(400L * ReplicaMemory.REPLICA_BYTES);
  private final ReplicaMemory memory = new ReplicaMemory(resident);

  @Test
  void only_tenants_beyond_the_former_limit_are_charged() {
    memory.charge(1000);
    assertThat(resident.bytes()).isZero();
    memory.charge(Math.toIntExact(memory.tenantsMax()));
    assertThat(resident.room()).isEqualTo(resident.bytesMax() / 4);
  }

  @Test
  void a_server_refuses_to_host_more_than_the_account_holds() {
    memory.requireRoom(1400);
    assertThatThrownBy(() -> memory.requireRoom(1401)).hasMessageContaining("QUORATE_MEMORY");
  }

  @Test
  void two_gibibytes_of_memory_hold_the_most_keyspaces_that_a_cluster_may_have() {
    long heap = (2048L * 15 / 16 - 144) << 20;
    Account large = new Account(MemoryTable.ofHeap(heap).bytes(Share.RESIDENT));
    assertThat(new ReplicaMemory(large).tenantsMax()).isGreaterThanOrEqualTo(10_000);
  }
}
