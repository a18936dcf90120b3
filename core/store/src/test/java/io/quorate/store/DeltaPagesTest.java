package io.quorate.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.kv.mvcc.Checkpoint;
import io.quorate.kv.mvcc.KeyPages;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.NodeFile;
import io.quorate.kv.mvcc.NodeRef;
import io.quorate.kv.mvcc.Version;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class DeltaPagesTest {
  private final PagesInMemory file = new PagesInMemory();

  /// A paused command writes its pages between two changes of one revision.
  @Test
  void readsAKeyThatWasCreatedAgainInTheRevisionOfItsBase() {
    KeyTree keys = new KeyTree();
    keys.useNewestPages();
    for (int i = 1; i <= 20; i++) {
      var _ = keys.put(key(i), 1, 0, 2, i);
    }
    var _ = write(keys);
    var _ = keys.delete(key(7), 2, 21);
    var _ = keys.put(key(7), 1, 0, 2, 22);
    Checkpoint.Roots roots = write(keys);
    assertTrue(roots.keys().node().isDelta());

    Version read = Objects.requireNonNull(new KeyTree(roots).get(key(7)));

    assertEquals(1, read.version());
    assertEquals(2, read.age());
  }

  /// Under load nearly every node changes again before its checkpoint is durable.
  @Test
  void nodes_that_change_while_they_are_written_get_deltas_of_those_pages() {
    KeyTree keys = new KeyTree();
    keys.useNewestPages();
    Random random = new Random(1);
    long revision = 1;
    for (int i = 0; i < 1000; i++) {
      var _ = keys.put(key(random.nextInt(100) * 2), 1, 0, ++revision, 0);
    }
    List<Integer> writtenBytes = new ArrayList<>();
    for (int round = 0; round < 60; round++) {
      Checkpoint checkpoint = keys.checkpoint();
      for (int i = 0; i < 30; i++) {
        int number = round == 0 ? 7 * i / 2 * 2 % 200 : random.nextInt(256);
        var _ = keys.put(key(number), i, 0, ++revision, 0);
        var _ = keys.view();
      }
      int before = file.pages.size();
      Checkpoint.Roots roots = checkpoint.write(file, 0);
      writtenBytes.add(file.pages.stream().skip(before).mapToInt(Bytes::length).sum());
      if (round % 7 != 6) { // otherwise the disk was full
        checkpoint.durable();
        assertEquals(
            KeyPages.encode(checkpoint.keys()).next(),
            KeyPages.encode(new KeyTree(roots).view()).next());
      }
    }
    assertTrue(writtenBytes.get(1) < writtenBytes.get(0) / 4, writtenBytes::toString);
  }

  private static Bytes key(int number) {
    return Bytes.wrap(new byte[] {(byte) number});
  }

  private Checkpoint.Roots write(KeyTree keys) {
    Checkpoint checkpoint = keys.checkpoint();
    Checkpoint.Roots roots = checkpoint.write(file, 0);
    checkpoint.durable();
    return roots;
  }

  private static final class PagesInMemory
      implements NodeFile, Checkpoint.Output<RuntimeException> {
    private final List<Bytes> pages = new ArrayList<>();

    @Override
    public long append(ByteBuffer page) {
      byte[] copy = new byte[page.remaining()];
      page.duplicate().get(copy);
      pages.add(Bytes.wrap(copy));
      return pages.size() - 1L;
    }

    @Override
    public long append(int length, IntFunction<Bytes> parts) {
      return append(Decoder.ofParts(length, parts, IllegalStateException::new).rest().asBuffer());
    }

    @Override
    public List<NodeFile> files() {
      return List.of(this);
    }

    @Override
    public long number() {
      return 0;
    }

    @Override
    public Bytes read(long offset, int length, int position) {
      return pages.get(Math.toIntExact(offset)).slice(position, length - position);
    }

    @Override
    public boolean hasRoom(boolean isScan) {
      return false;
    }

    @Override
    public void cache(NodeRef node, long memory) {}
  }
}
