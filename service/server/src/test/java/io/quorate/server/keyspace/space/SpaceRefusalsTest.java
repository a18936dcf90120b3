package io.quorate.server.keyspace.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.state.KvStore;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.NodeOptions;
import io.quorate.server.cluster.Quota;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.LoneNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A keyspace with a quota of 10,000 bytes, of which one value takes 8,000.
class SpaceRefusalsTest {
  private static final NodeId OTHER = new NodeId(2);
  private static final long GROWTH = 5000;
  private static final Bytes KEY = Bytes.utf8("a");
  private static final Bytes VALUE = Bytes.wrap(new byte[8000]);
  private static final Command PUT = new Command.Put(KEY, VALUE);

  @TempDir private Path folder;

  private LiveNode node;
  private Keyspace keyspace;

  @BeforeEach
  void start() {
    start(LoneNode.SELF);
  }

  private void start(NodeId... members) {
    node =
        LiveNode.openWithoutSyncs(
            LoneNode.settings(folder.resolve(members.length + " members"))
                .withOptions(NodeOptions.DEFAULT.withRequestTimeout(Duration.ofMillis(500))));
    keyspace = LoneNode.host(node, new Quota(10_000), members);
    node.start();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private void execute(Command command) throws Exception {
    execute(command, () -> {});
  }

  /// @param then called on the node's thread, before anything else happens there
  private void execute(Command command, Runnable then) throws Exception {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    keyspace
        .keys()
        .submit(
            command,
            outcome -> {
              then.run();
              done.complete(true);
            });
    assertThat(done.get(20, TimeUnit.SECONDS)).isTrue();
  }

  /// Checks the refusals, and returns how often some were right. The second query has its outcome
  /// after that of the check.
  private long confirmed() throws Exception {
    node.handle()
        .loop()
        .call(() -> {
          keyspace.size().confirmRefusals();
          return true;
        });
    var _ = keyspace.keys().query(Consistency.LINEARIZABLE, _ -> true).get(20, TimeUnit.SECONDS);
    return node.handle().loop().call(() -> keyspace.problems().refusals());
  }

  @Test
  void a_refusal_counts_once_if_there_is_no_room() throws Exception {
    execute(PUT);
    assertThat(confirmed()).isZero();
    assertThat(keyspace.size().hasRoomFor(GROWTH)).isFalse();
    assertThat(keyspace.size().hasRoomFor(1)).isTrue();
    assertThat(confirmed()).isOne();
    assertThat(confirmed()).isOne();
    assertThat(keyspace.size().hasRoomFor(GROWTH)).isFalse();
    assertThat(confirmed()).isEqualTo(2);
  }

  /// The node drops some of the obsolete versions at a time, with other work in between.
  @Test
  void a_refusal_does_not_count_if_a_compaction_was_not_done() throws Exception {
    for (int i = 0; i < 500; i++) {
      execute(new Command.Put(Bytes.utf8("a" + i), VALUE));
    }
    execute(new Command.DeleteRange(KEY, Bytes.utf8("b"), false));
    execute(new Command.Put(KEY, Bytes.EMPTY)); // a compaction keeps deletions of its own revision
    long revision = node.handle().loop().call(() -> keyspace.keys().replica().store().revision());
    execute(
        new Command.Compact(revision, true),
        () -> {
          assertThat(keyspace.keys().replica().store().isCompactionDone()).isFalse();
          assertThat(keyspace.size().hasRoomFor(GROWTH)).isFalse();
          keyspace.size().confirmRefusals();
        });
    while (!keyspace
        .keys()
        .query(Consistency.LINEARIZABLE, KvStore::isCompactionDone)
        .get(20, TimeUnit.SECONDS)
        .orElseThrow()) {
      Thread.onSpinWait();
    }
    assertThat(confirmed()).isZero();
    assertThat(keyspace.size().hasRoomFor(GROWTH)).isTrue();
  }

  /// As after a start, before the replica has learnt what the others have done meanwhile.
  @Test
  void a_refusal_does_not_count_while_the_replica_may_be_old() throws Exception {
    stop();
    start(LoneNode.SELF, OTHER);
    var _ =
        node.handle().loop().call(() -> keyspace.keys().replica().apply(1, KvCodec.encode(PUT)));
    assertThat(keyspace.size().hasRoomFor(GROWTH)).isFalse();
    assertThat(confirmed()).isZero();
    assertThat(confirmed()).isZero();
  }
}
