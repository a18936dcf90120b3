package io.quorate.backup.bbolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Whatever is wrong in a file, reading it ends soon, and with one clear line.
@Timeout(60)
class DamagedBoltFileTest {
  private static final int PAGE = 1024;

  private FileChannel channel;

  /// A valid file. Its bucket `big` has branches on two levels, and values that take several pages.
  private ByteBuffer file;

  private long entries;

  @BeforeEach
  void write(@TempDir Path folder) throws IOException {
    channel =
        FileChannel.open(
            folder.resolve("file"),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE);
    BoltFileWriter writer = new BoltFileWriter(channel, PAGE);
    BucketWriter small = writer.bucket("small");
    small.add(Bytes.utf8("key").asBuffer(), Bytes.utf8("value").asBuffer());
    BucketWriter big = writer.bucket("big");
    for (int i = 0; i < 200; i++) {
      Bytes key = Bytes.utf8("%0100d".formatted(i));
      big.add(key.asBuffer(), ByteBuffer.allocate(i % 50 == 0 ? 3000 : 100));
    }
    writer.finish();
    file = ByteBuffer.allocate((int) channel.size()).order(ByteOrder.LITTLE_ENDIAN);
    channel.read(file, 0);
    file.flip();
    entries = read();
    assertThat(entries).isEqualTo(201);
  }

  @AfterEach
  void close() throws IOException {
    channel.close();
  }

  @Test
  void a_truncated_file_is_refused_at_any_length() {
    for (int length = 0; length < file.capacity(); length += length < 3 * PAGE ? 97 : PAGE + 1) {
      file.limit(length);
      assertThatThrownBy(this::read)
          .as("%d bytes", length)
          .isInstanceOf(InvalidBoltFileException.class)
          .hasMessageMatching("it is (no etcd database, or its beginning is damaged|incomplete.*)");
    }
  }

  @Test
  void one_damaged_head_is_harmless() throws IOException {
    file.put(Format.PAGE_HEAD_BYTES + 20, (byte) 1);
    assertThat(read()).isEqualTo(entries);
    file.put(PAGE + Format.PAGE_HEAD_BYTES + 20, (byte) 1);
    assertThatThrownBy(this::read)
        .hasMessage("it is no etcd database, or its beginning is damaged");
  }

  @Test
  void a_branch_that_refers_to_itself_or_to_its_parent_is_refused() throws IOException {
    int branch = firstBranch();
    int firstChild = branch * PAGE + Format.PAGE_HEAD_BYTES + 8;
    file.putLong(firstChild, branch);
    assertThatThrownBy(this::read)
        .hasMessageMatching(
            "page %1$d cannot belong to page %1$d|the keys of .*".formatted(branch));
  }

  @Test
  void a_page_with_two_parents_is_refused() throws IOException {
    int branch = firstBranch();
    int firstChild = branch * PAGE + Format.PAGE_HEAD_BYTES + 8;
    file.putLong(firstChild + Format.ELEMENT_BYTES, file.getLong(firstChild));
    assertThatThrownBy(this::read).hasMessageMatching("the keys of page \\d+ are not in order");
  }

  @Test
  void a_page_that_does_not_exist_is_refused() throws IOException {
    int firstChild = firstBranch() * PAGE + Format.PAGE_HEAD_BYTES + 8;
    for (long number : new long[] {-1, 0, 1, file.capacity() / PAGE, Long.MAX_VALUE}) {
      file.putLong(firstChild, number);
      assertThatThrownBy(this::read)
          .hasMessage("page %s does not exist".formatted(Long.toUnsignedString(number)));
    }
  }

  private int firstBranch() {
    int page = 3;
    while (file.getShort(page * PAGE + 8) != Format.BRANCH) {
      page++;
    }
    return page;
  }

  @Test
  void random_damage_is_refused_or_changes_only_content() {
    SplittableRandom random = new SplittableRandom(1);
    int refused = 0;
    for (int i = 0; i < 1_000; i++) {
      int at = random.nextInt(3 * PAGE, file.capacity() - Long.BYTES);
      // Most structures are in the beginning of a page.
      at -= random.nextBoolean() ? at % PAGE - random.nextInt(64) : 0;
      long before = file.getLong(at);
      switch (random.nextInt(3)) {
        case 0 -> file.put(at, (byte) random.nextInt());
        case 1 -> file.putInt(at, random.nextInt(1 << random.nextInt(31)));
        default -> file.putLong(at, random.nextLong());
      }
      refused += isRefused() ? 1 : 0;
      file.putLong(at, before);
    }
    assertThat(refused).isBetween(300, 950);
  }

  private boolean isRefused() {
    try {
      read();
      return false;
    } catch (InvalidBoltFileException e) {
      assertThat(e.getMessage()).isNotBlank().doesNotContain("\n");
      return true;
    } catch (IOException e) {
      return fail("neither read nor refused", e);
    }
  }

  /// Reads everything and returns the number of entries.
  private long read() throws IOException {
    channel.write(file.duplicate(), 0);
    BoltFile opened = BoltFile.open(channel, file.limit());
    long[] count = {0};
    for (String name : List.of("small", "big")) {
      Optional<Bucket> bucket = opened.bucket(name);
      if (bucket.isPresent()) {
        bucket.get().lastKey();
        bucket.get().forEach((_, _) -> count[0]++);
      }
    }
    return count[0];
  }
}
