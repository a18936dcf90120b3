package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.server.base.rpc.WorkerPool;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A client that waits until a compaction has freed its memory.
class PhysicalCompactionTest {
  /// Uses the maximum number of operations in a txn. The memory of many old versions is freed in
  /// steps.
  private static TxnRequest manyPuts() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < 128; i++) {
      txn.addSuccessBuilder().getRequestPutBuilder().setKey(TestServer.bytes("k" + i));
    }
    return txn.build();
  }

  @Test
  void a_committed_compaction_succeeds_even_if_its_progress_is_unknown(@TempDir Path folder) {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT)) {
      long revision = 0;
      for (int i = 0; i < 40; i++) {
        revision = server.kv().txn(manyPuts()).getHeader().getRevision();
      }
      server.server().workers().pools().forEach(WorkerPool::stop);
      CompactionRequest request =
          CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
      assertThat(server.kv().compact(request).getHeader().getRevision()).isEqualTo(revision);
    }
  }
}
