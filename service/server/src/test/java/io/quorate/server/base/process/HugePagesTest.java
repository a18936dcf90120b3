package io.quorate.server.base.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.base.process.HugePages.Range;
import java.util.List;
import org.junit.jupiter.api.Test;

class HugePagesTest {
  @Test
  void only_whole_pages_of_the_heap_and_the_code_are_collapsed() {
    List<String> maps =
        List.of(
            "687700000-68d300000 rw-p 00000000 00:00 0 ",
            "7fe100000-7fe300000 rw-p 00000000 00:00 0 ",
            "7fdfcfc00000-7fdfd0a10000 rwxp 00000000 00:00 0");

    assertThat(HugePages.ranges(maps))
        .containsExactly(
            new Range(0x687800000L, 0x68d200000L), new Range(0x7fdfcfc00000L, 0x7fdfd0a00000L));
  }

  @Test
  void reserved_memory_files_and_native_memory_keep_their_pages() {
    List<String> maps =
        List.of(
            "68d300000-7fe100000 ---p 00000000 00:00 0 ",
            "7ff000000-7fffb3000 rw-p 03700000 fe:00 812    /opt/quorate/lib/server.aot",
            "56271630e000-562716a04000 rw-p 00000000 00:00 0    [heap]",
            "7fd5f4000000-7fd5f5976000 rw-p 00000000 00:00 0 ",
            "ffffffffff600000-ffffffffff601000 --xp 00000000 00:00 0    [vsyscall]");

    assertThat(HugePages.ranges(maps)).isEmpty();
  }
}
