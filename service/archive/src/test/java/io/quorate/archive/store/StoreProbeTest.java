package io.quorate.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreProbeTest {
  enum Flaw {
    NONE,
    OVERWRITES,
    READS_LATE,
    IGNORES_RANGES,
    LISTS_LATE,
    UNSORTED,
    SORTS_EACH_PAGE,
    KEEPS
  }

  private interface Interference {
    void before(int request) throws IOException;
  }

  private static final class Store implements ObjectStore {
    final Map<String, Bytes> objects = new LinkedHashMap<>();
    final Flaw flaw;
    Interference interference = _ -> {};
    int requests;

    Store(Flaw flaw) {
      this.flaw = flaw;
    }

    @Override
    public String location() {
      return "s3://bucket";
    }

    @Override
    public boolean create(String name, FileChannel content) throws IOException {
      interference.before(requests++);
      return objects.putIfAbsent(name, ScratchFile.read(content, 0, (int) content.size())) == null
          || flaw == Flaw.OVERWRITES;
    }

    @Override
    public Bytes read(String name, long offset, int length) throws IOException {
      interference.before(requests++);
      Bytes object = objects.get(name);
      if (object == null || flaw == Flaw.READS_LATE) {
        throw new NoSuchFileException(name);
      }
      int from = flaw == Flaw.IGNORES_RANGES ? 0 : (int) offset;
      return object.slice(from, Math.min(length, object.length() - from));
    }

    @Override
    public List<Listed> list(String folder, int limit) throws IOException {
      interference.before(requests++);
      Stream<String> all = objects.keySet().stream();
      Stream<String> shown =
          switch (flaw) {
            case LISTS_LATE -> all.limit(objects.size() - 1).sorted();
            case UNSORTED -> all;
            case SORTS_EACH_PAGE -> all.limit(limit).sorted();
            default -> all.sorted();
          };
      return shown
          .limit(limit)
          .map(name -> new Listed(name.substring(folder.length() + 1), objects.get(name).length()))
          .toList();
    }

    @Override
    public void delete(String name) throws IOException {
      interference.before(requests++);
      if (flaw != Flaw.KEEPS) {
        objects.remove(name);
      }
    }
  }

  @Test
  void a_directory_passes_and_keeps_no_object(@TempDir Path folder) throws IOException {
    StoreProbe.check(new DirectoryStore(folder), -1);
    assertThat(folder.resolve("probes")).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({
    "OVERWRITES, If-None-Match",
    "READS_LATE, just written",
    "IGNORES_RANGES, Range",
    "LISTS_LATE, at once",
    "UNSORTED, order",
    "SORTS_EACH_PAGE, order",
    "KEEPS, deletion"
  })
  void a_refusal_names_what_is_lacking(Flaw flaw, String lack) {
    Store store = new Store(flaw);
    assertThatThrownBy(() -> StoreProbe.check(store, 1))
        .isInstanceOf(StoreRefusedException.class)
        .hasMessageContainingAll("s3://bucket", lack);
    assertThat(store.objects.isEmpty()).isEqualTo(flaw != Flaw.KEEPS);
  }

  @Test
  void an_outage_at_any_request_is_no_refusal_and_the_next_probe_cleans_up() throws IOException {
    for (int request = 0; request < requestsOfProbe(); request++) {
      int first = request;
      Store store = new Store(Flaw.NONE);
      store.interference =
          number -> {
            if (number >= first) {
              throw new IOException("down");
            }
          };
      assertThatThrownBy(() -> StoreProbe.check(store, 1)).isExactlyInstanceOf(IOException.class);
      store.interference = _ -> {};
      StoreProbe.check(store, 1);
      assertThat(store.objects).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "2, 1"})
  void a_second_probe_may_run_at_any_time(long nonce, long other) throws IOException {
    for (int request = 0; request < requestsOfProbe(); request++) {
      int moment = request;
      Store store = new Store(Flaw.NONE);
      store.interference =
          number -> {
            if (number == moment) {
              StoreProbe.check(store, other);
            }
          };
      StoreProbe.check(store, nonce);
      assertThat(store.objects).isEmpty();
    }
  }

  private static int requestsOfProbe() throws IOException {
    Store store = new Store(Flaw.NONE);
    StoreProbe.check(store, 1);
    return store.requests;
  }
}
