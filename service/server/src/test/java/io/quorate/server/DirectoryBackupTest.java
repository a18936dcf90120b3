package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.etcd.PutRequest;
import io.quorate.backup.EtcdBackup;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.kv.Command;
import io.quorate.kv.KvResult;
import io.quorate.kv.TransactionPart;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.runtime.recovery.ReadOnlyNode;
import io.quorate.runtime.recovery.StoppedNode;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.service.backup.DirectoryBackup;
import io.quorate.store.KvGroup;
import io.quorate.store.KvStateMachine;
import io.quorate.store.PageMemory;
import io.quorate.store.StoreOptions;
import io.quorate.transaction.Protocol;
import io.quorate.transaction.TransactionMetadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A keyspace is saved from the directory of a stopped member.
class DirectoryBackupTest {
  private static final long COORDINATOR = 7;

  @TempDir private Path folder;

  private Path log(int member) {
    return folder.resolve("m" + member).resolve("wal");
  }

  private DirectoryBackup.Result save(int member, String keyspace) throws IOException {
    return DirectoryBackup.write(log(member), keyspace, false, folder.resolve("saved.db"));
  }

  private List<String> savedKeys() throws IOException {
    List<String> keys = new ArrayList<>();
    try (EtcdBackup backup = EtcdBackup.open(folder.resolve("saved.db"))) {
      backup.changes((change, _) -> keys.add(change.key().toUtf8()));
    }
    return keys;
  }

  @Test
  void each_replica_of_a_placed_keyspace_has_its_last_write_and_other_members_name_them()
      throws IOException {
    try (PlacedCluster cluster = new PlacedCluster(3, folder)) {
      cluster.create("orders", 1, 2);
      var _ =
          cluster
              .kv(0, "orders")
              .put(PutRequest.newBuilder().setKey(TestServer.bytes("k")).build());
      assertThatThrownBy(() -> save(1, "orders")).hasMessageContaining("a running server uses");
    }
    for (int member : new int[] {1, 2}) {
      assertThat(save(member, "orders").warnings()).isEmpty();
      assertThat(savedKeys()).containsExactly("k");
    }
    assertThatThrownBy(() -> save(0, "orders"))
        .hasMessageContainingAll("no replica of keyspace 'orders'", "(b)", "(c)")
        .hasMessageEndingWith("it has replicas of: default");
    assertThatThrownBy(() -> save(1, "order"))
        .hasMessageEndingWith("no keyspace 'order'; it has replicas of: default, orders");
  }

  @Test
  void a_prepared_transaction_is_saved_if_the_member_knows_that_it_is_committed()
      throws IOException {
    long orders;
    try (PlacedCluster cluster = new PlacedCluster(1, folder)) {
      cluster.create("orders", 0);
      orders = cluster.server(0).keyspaces().find("orders").orElseThrow().entry().group();
    }
    Bytes takeEpoch = new Encoder().u8(1).u8(1).u64(COORDINATOR).u64(0).toBytes();
    Bytes commitFirst =
        new Encoder().u8(1).u8(3).u64(COORDINATOR).u64(1).u64(1).u16(1).u64(orders).toBytes();
    append(
        Map.of(
            orders,
            List.of(prepare(1, "decided"), prepare(2, "written elsewhere"), prepare(3, "open")),
            Catalogue.FIRST_KEYSPACE.group(),
            List.of(prepare(2, "other"), KvGroup.encode(new Command.Finish(id(2), true))),
            Keyspaces.DECISIONS_GROUP,
            List.of(takeEpoch, commitFirst)));

    assertThat(save(0, "orders").warnings())
        .singleElement()
        .asString()
        .endsWith("lacks its writes to these keys: open");
    assertThat(savedKeys()).containsExactly("decided", "written elsewhere");
  }

  private static Bytes id(long sequence) {
    return new Encoder().u64(COORDINATOR).u64(1).u64(sequence).toBytes();
  }

  private static Bytes prepare(long sequence, String key) {
    var metadata = new TransactionMetadata(1, List.of("default", "orders"), Protocol.DECISION_LOG);
    var part =
        new TransactionPart(List.of(), List.of(new Command.Put(Bytes.utf8(key), Bytes.EMPTY)));
    return KvGroup.encode(new Command.Prepare(id(sequence), metadata.encode(), part));
  }

  private void append(Map<Long, List<Bytes>> commands) throws IOException {
    try (StoppedNode node = StoppedNode.open(log(0))) {
      node.makeOnlyMember(commands, new TreeMap<>());
    }
  }

  @Test
  void a_replay_keeps_its_changed_pages_within_their_account() throws IOException {
    long accountBytes = 1 << 20;
    new PlacedCluster(1, folder).close();
    List<Bytes> commands = new ArrayList<>();
    IntStream.range(0, 8000)
        .mapToObj(i -> new Command.Put(Bytes.utf8("k%0500d".formatted(i)), Bytes.EMPTY))
        .forEach(put -> commands.add(KvGroup.encode(put)));
    commands.add(KvGroup.encode(new Command.DeleteRange(Bytes.utf8("k"), Bytes.utf8("l"), false)));
    append(Map.of(Catalogue.FIRST_KEYSPACE.group(), commands));

    MemoryTable table = MemoryTable.ofHeap(256 << 20).with(Share.PAGES, accountBytes);
    KvStateMachine keys =
        new KvStateMachine(
            StoreOptions.DEFAULT,
            new PageMemory(new MemoryAccounts(table)),
            new KvStateMachine.Listener() {
              @Override
              public void onApplied(
                  KvStateMachine keys, long index, Bytes command, KvResult result) {
                assertThat(keys.measureChangedPages()).isLessThan(accountBytes);
              }
            });
    try (ReadOnlyNode node = ReadOnlyNode.open(log(0), folder)) {
      node.replay(Catalogue.FIRST_KEYSPACE.group(), keys.withSessions(), List.of());
      assertThat(keys.store().snapshot().history()).toIterable().hasSize(16_000);
    }
  }
}
