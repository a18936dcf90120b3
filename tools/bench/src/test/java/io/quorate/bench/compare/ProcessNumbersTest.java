package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProcessNumbersTest {
  @Test
  void sizes_are_read_in_bytes() {
    ProcessNumbers status =
        new ProcessNumbers("Name:\tetcd\nVmRSS:\t    2048 kB\nRssFile:\t       4 kB\n");

    assertThat(status.bytes("VmRSS")).hasValue(2 << 20);
    assertThat(status.bytes("RssFile")).hasValue(4096);
    assertThat(status.bytes("Rss")).isEmpty();
  }

  @Test
  void the_smaller_number_of_written_bytes_counts() {
    ProcessNumbers before = new ProcessNumbers("wchar: 900\nwrite_bytes: 4096\n");

    assertThat(new ProcessNumbers("wchar: 1000\nwrite_bytes: 8192\n").writtenSince(before))
        .hasValue(100);
    assertThat(new ProcessNumbers("wchar: 9000\nwrite_bytes: 8192\n").writtenSince(before))
        .hasValue(4096);
    assertThat(new ProcessNumbers("wchar: 1000\n").writtenSince(before)).hasValue(100);
    assertThat(new ProcessNumbers("rchar: 1\n").writtenSince(before)).isEmpty();
  }
}
