package io.quorate.runtime.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Content;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.raft.Entry;
import io.quorate.runtime.codec.LogEntries;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.wal.Identity;
import io.quorate.wal.LogRecord;
import io.quorate.wal.RecordLocation;
import io.quorate.wal.Wal;
import io.quorate.wal.WalOptions;
import io.quorate.wal.memory.MemoryDisk;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FormerEntriesTest {
  private final RecordCodec codec = new RecordCodec();

  @Test
  void entries_before_the_end_of_a_replica_are_skipped_once_they_are_many() {
    assertThat(skipped(0)).containsExactly(0, 1);
    assertThat(skipped(1 << 20)).isEmpty();
  }

  private List<Integer> skipped(long heldBytesMax) {
    List<LogRecord> records =
        List.of(
            entry(1),
            entry(2),
            entry(3),
            codec.encodeDropped(1),
            codec.encode(new NodeRecord.GroupReleased(2, ForgottenLog.NONE, false)),
            entry(2),
            codec.encode(new NodeRecord.GroupReleased(2, ForgottenLog.NONE, true)));
    MemoryDisk disk = new MemoryDisk();
    try (Wal wal =
        Wal.create(disk, new Identity(1, 1, 1), new WalOptions(4096, 4096, Runnable::run))) {
      List<RecordLocation> locations = wal.append(records);
      FormerEntries former = new FormerEntries(disk, heldBytesMax);
      return IntStream.range(0, records.size())
          .filter(i -> former.contains(locations.get(i), records.get(i)))
          .boxed()
          .toList();
    }
  }

  private LogRecord entry(long group) {
    return codec
        .encode(
            group, new LogEntries.OfRaft(List.of(new Entry(1, 1, new Content.NoOp(1)))).toWrite())
        .getFirst();
  }
}
