package io.quorate.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.memory.Account;
import io.quorate.server.base.metrics.MetricsText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileBudgetTest {
  private final ConnectionLimit limit = new ConnectionLimit(100_000, new Account(1 << 20));

  @ParameterizedTest
  @CsvSource({
    "1024, 10, 1, 755",
    "65536, 3000, 1000, 59280",
    "4096, 3000, 1000, 630", // the room for further files is a quarter at most
    "1024, 10, 1000, 569", // keyspaces without files
    "1024, 1000, 300, 8",
  })
  void connections_get_what_the_data_and_their_next_files_leave(
      long filesMax, long ownFiles, int keyspaces, int connectionsMax) {
    new FileBudget(filesMax).divide(ownFiles, keyspaces, limit);
    MetricsText text = new MetricsText();
    limit.writeTo(text);
    assertThat(text.toString()).contains("quorate_client_connections_max " + connectionsMax + "\n");
  }

  @Test
  void a_shortage_names_the_limit_and_a_sufficient_one() {
    FileBudget budget = new FileBudget(1024);
    budget.divide(768, 300, limit);
    assertThat(budget.shortage()).isEmpty();
    budget.divide(900, 300, limit);
    assertThat(budget.shortage().orElseThrow()).contains("1024 files", "4624 or more", "ulimit -n");
    budget.divide(100, 30, limit);
    assertThat(budget.shortage()).isEmpty();
  }
}
