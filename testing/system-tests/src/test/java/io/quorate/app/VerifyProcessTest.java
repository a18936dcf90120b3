package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.cli.process.Quorate;
import io.quorate.protocol.EngineName;
import io.quorate.testsupport.CampaignTest;
import io.quorate.testsupport.Effort;
import io.quorate.testsupport.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Three real servers keep their promises to clients while all faults of `quorate verify` happen.
@SystemTest
class VerifyProcessTest {
  private static final String DURATION = Effort.amount(20, 45) * Effort.timeFactor() + "s";

  @TempDir private Path folder;

  /// In CI only the default engine, with what shows most in a short time.
  static Stream<Arguments> trials() {
    if (!Effort.isFull()) {
      return Stream.of(
          Arguments.of(
              "--engine=raft",
              "--faults=kill,pause,restart,partition,bridge,one-way,slow,older-volume,two",
              "--workloads=registers,sets,appends,locks,leases,watches"));
    }
    List<String> faultLists =
        Effort.current() == Effort.NIGHTLY
            ? List.of("partition,bridge,one-way,slow", "all")
            : List.of("all");
    return Stream.of(EngineName.values())
        .map(engine -> "--engine=" + engine.word())
        .flatMap(engine ->
            faultLists.stream()
                .map(faults -> Arguments.of(engine, "--faults=" + faults, "--workloads=all")));
  }

  @ParameterizedTest
  @MethodSource("trials")
  void all_promises_are_kept_under_faults(String engine, String faults, String workloads)
      throws Exception {
    Path page = folder.resolve("report.html");

    Result result = verify(List.of(engine, faults, workloads, "--html=" + page));

    assertThat(result.exitCode()).as(result.report()).isZero();
    assertThat(result.report()).contains("registers", "watches", "kept").doesNotContain("broken");
    assertThat(result.report()).containsPattern("Storage: [1-9].* [1-9][0-9,]* state files");
    assertThat(Files.readString(page)).contains("<svg").contains("kept");
  }

  /// As a server that forgets to sync its log.
  @Test
  @CampaignTest
  void lost_syncs_are_found() throws Exception {
    Result result = verify(List.of("--faults=lost-syncs", "--workloads=registers,sets"));

    assertThat(result.exitCode()).as(result.report()).isOne();
  }

  @Test
  @CampaignTest
  void zookeeper_sessions_keep_their_promises_while_servers_are_killed() throws Exception {
    Result result = verify(List.of("--faults=kill", "--workloads=zk-sessions"));

    assertThat(result.exitCode()).as(result.report()).isZero();
  }

  private record Result(int exitCode, String report) {}

  private Result verify(List<String> arguments) throws Exception {
    List<String> all =
        new ArrayList<>(
            List.of("verify", "--duration=" + DURATION, "--save=" + folder.resolve("saved")));
    all.addAll(arguments);
    Child.Result trial = Quorate.process(Quorate.command(all)).separateErrors().run();
    System.err.print(trial.errors());
    return new Result(trial.exitCode(), trial.output());
  }
}
