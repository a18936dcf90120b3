package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class TenantsCommandTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --workload=quiet                             | expected idle, active, reference, busy, archive, restart, grow, starts
          --tenants=0                                  | --tenants 0 is too small
          --tenants=2,3                                | --workload idle takes one number
          --cpu-limit=2                                | --cpu-limit does not apply to --workload idle
          --baseline=a --etcd=b                        | --baseline and --etcd cannot be combined
          --workload=active --tenants=300,10001        | the maximum is 10000
          --workload=busy --tenants=10000              | the maximum is 9999
          --workload=active --rounds=0                 | --rounds 0 is too small
          --workload=active --cpu-limit=NaN            | expected a ratio such as 1.25
          --workload=active --tenants=1 --cpu-limit=2  | --tenants needs a higher number
          --workload=active --alone --etcd=b           | --alone and --etcd cannot be combined
          --workload=active --baseline=a --engines     | --baseline and --engines cannot be combined
          --workload=starts --etcd=b                   | --etcd does not apply to --workload starts
          """)
  void invalid_options_are_refused_before_a_server_starts(String options, String message) {
    StringWriter err = new StringWriter();

    int exitCode =
        new CommandLine(new TenantsCommand())
            .setErr(new PrintWriter(err))
            .execute(options.split(" ", -1));

    assertThat(exitCode).isEqualTo(CommandLine.ExitCode.USAGE);
    assertThat(err.toString().lines().findFirst().orElseThrow()).contains(message);
  }
}
