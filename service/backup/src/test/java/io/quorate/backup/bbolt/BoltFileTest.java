package io.quorate.backup.bbolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a [BoltFileWriter] writes, a [BoltFile] reads.
class BoltFileTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(ints = {1024, 4096, 65_536})
  void random_buckets_are_read_as_they_were_written(int pageBytes) throws IOException {
    SplittableRandom random = new SplittableRandom(pageBytes);
    Map<String, NavigableMap<Bytes, Bytes>> buckets = new TreeMap<>();
    for (int entries : new int[] {0, 1, 2, 7, 100, 5000}) {
      buckets.put("of " + entries, entries(random, entries));
    }
    try (FileChannel channel = write(pageBytes, buckets)) {
      BoltFile file = BoltFile.open(channel, channel.size());
      assertThat(file.bucket("other")).isEmpty();
      for (String name : buckets.keySet()) {
        Bucket bucket = file.bucket(name).orElseThrow();
        assertThat(read(bucket)).as(name).isEqualTo(buckets.get(name));
        assertThat(bucket.lastKey().isEmpty()).isEqualTo(buckets.get(name).isEmpty());
        bucket.lastKey().ifPresent(key -> assertThat(key).isEqualTo(buckets.get(name).lastKey()));
      }
    }
  }

  @Test
  void a_copy_in_batches_has_all_entries() throws IOException {
    NavigableMap<Bytes, Bytes> entries = entries(new SplittableRandom(1), 10_000);
    try (FileChannel source = write(1024, Map.of("many", entries, "none", new TreeMap<>()));
        FileChannel target =
            FileChannel.open(
                folder.resolve("copy"),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
      LiveCopy.copy(source, target);
      BoltFile copy = BoltFile.open(target, target.size());
      assertThat(copy.bytes()).isGreaterThan(1 << 20);
      assertThat(copy.names()).containsExactly("many", "none");
      assertThat(read(copy.bucket("many").orElseThrow())).isEqualTo(entries);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_read_is_repeated_if_a_transaction_was_committed_meanwhile(boolean fails)
      throws IOException {
    try (FileChannel file = write(1024, Map.of("none", new TreeMap<>()))) {
      Head old = Head.newest(file, file.size());
      ByteBuffer next = ByteBuffer.allocate(64);
      new Head(1024, old.rootPage(), old.freeListPage(), old.pages(), old.transaction() + 1)
          .writeTo(next);
      int[] reads = {0};
      int accepted =
          LiveCopy.inOneTransaction(
              file,
              _ -> {
                if (++reads[0] == 1) {
                  file.write(next, Format.PAGE_HEAD_BYTES);
                  if (fails) {
                    throw new InvalidBoltFileException("a page was reused");
                  }
                }
                return reads[0];
              });
      assertThat(accepted).isEqualTo(2);
    }
  }

  /// Mostly short ones, and some that take more than a page.
  private static NavigableMap<Bytes, Bytes> entries(SplittableRandom random, int count) {
    NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
    while (entries.size() < count) {
      int keyBytes = random.nextInt(50) == 0 ? random.nextInt(1, 3000) : random.nextInt(1, 20);
      int valueBytes = random.nextInt(50) == 0 ? random.nextInt(20_000) : random.nextInt(50);
      entries.put(bytes(random, keyBytes), bytes(random, valueBytes));
    }
    return entries;
  }

  private static Bytes bytes(SplittableRandom random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  /// bbolt panics if the only child of a branch becomes small.
  @ParameterizedTest
  @CsvSource({"1024, 8", "1024, 200", "4096, 18"})
  void every_branch_has_two_children_and_little_space_is_wasted(int pageBytes, int keyBytes)
      throws IOException {
    for (int entries = 1; entries < 3_000; entries += 1 + entries / 5) {
      NavigableMap<Bytes, Bytes> bucket = new TreeMap<>();
      for (int i = 0; i < entries; i++) {
        bucket.put(Bytes.utf8(("%0" + keyBytes + "d").formatted(i)), Bytes.utf8("x".repeat(300)));
      }
      try (FileChannel channel = write(pageBytes, Map.of("a", bucket))) {
        PageReader pages = PageReader.open(channel, channel.size());
        List<Integer> children = new ArrayList<>();
        for (long i = 3; i < channel.size() / pageBytes; i++) {
          Page page = pages.page(i);
          if (!page.isLeaf()) {
            children.add(page.count());
          }
        }
        assertThat(children).as("with %d entries", entries).allMatch(count -> count >= 2);
        long content = (long) entries * (keyBytes + 300 + Format.ELEMENT_BYTES);
        assertThat(channel.size()).isLessThan(3 * content + 20L * pageBytes);
      }
    }
  }

  @Test
  void entries_that_are_not_in_order_are_refused() throws IOException {
    try (FileChannel channel = channel()) {
      BucketWriter bucket = new BoltFileWriter(channel, 4096).bucket("a");
      bucket.add(ByteBuffer.wrap(new byte[] {2}), ByteBuffer.allocate(0));
      assertThatThrownBy(() -> bucket.add(ByteBuffer.wrap(new byte[] {2}), ByteBuffer.allocate(0)))
          .hasMessage("the keys are not in order");
    }
  }

  private FileChannel write(int pageBytes, Map<String, NavigableMap<Bytes, Bytes>> buckets)
      throws IOException {
    FileChannel channel = channel();
    BoltFileWriter writer = new BoltFileWriter(channel, pageBytes);
    for (Map.Entry<String, NavigableMap<Bytes, Bytes>> bucket : buckets.entrySet()) {
      BucketWriter to = writer.bucket(bucket.getKey());
      for (Map.Entry<Bytes, Bytes> entry : bucket.getValue().entrySet()) {
        to.add(entry.getKey().asBuffer(), entry.getValue().asBuffer());
      }
    }
    assertThat(writer.finish()).isEqualTo(channel.size());
    return channel;
  }

  private FileChannel channel() throws IOException {
    return FileChannel.open(
        folder.resolve("file"),
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.READ,
        StandardOpenOption.WRITE);
  }

  private static NavigableMap<Bytes, Bytes> read(Bucket bucket) throws IOException {
    NavigableMap<Bytes, Bytes> read = new TreeMap<>();
    bucket.forEach(read::put);
    return read;
  }
}
