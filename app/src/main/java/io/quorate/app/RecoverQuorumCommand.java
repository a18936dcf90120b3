package io.quorate.app;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.bytes.Bytes;
import io.quorate.cli.BinaryText;
import io.quorate.cli.CommandFailedException;
import io.quorate.cli.Confirmation;
import io.quorate.cli.Table;
import io.quorate.server.recovery.QuorumRecovery;
import io.quorate.server.recovery.QuorumRecovery.OtherMember;
import io.quorate.server.recovery.SurvivorComparison;
import io.quorate.server.recovery.SurvivorComparison.Survivor;
import io.quorate.server.service.backup.KeyspaceUpload;
import io.quorate.transaction.InterruptedTransactions;
import io.quorate.transaction.InterruptedTransactions.Interrupted;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate recover-quorum`.
@Command(
    name = "recover-quorum",
    header = "Makes one server the only member after a majority was lost.",
    description = {
      "",
      "Without --yes, the command only shows what the server has and what may be lost. With --yes,"
          + " all entries of its log become committed, and the other members are removed."
          + " Acknowledged writes that only the lost members had are lost. The command cannot tell"
          + " whether there were any.",
      "",
      "Keyspaces that are placed on other members are listed. They refuse clients until 'quorate"
          + " keyspace restore' fills them. If only some keyspaces have lost their majority, use that"
          + " command instead of this one.",
      "",
      "A single server whose log is damaged does not start. This command keeps its last snapshots"
          + " and the entries after them, up to the first damaged one.",
      "",
      "Transactions over several keyspaces may be applied partially. The command lists them with"
          + " the keys that they write. HERE is the state of each part on this server: written,"
          + " prepared or missing. Prepared parts end as OUTCOME says. Missing parts of a committed"
          + " transaction are lost.",
      "",
      "If several servers survived, recover the one with all writes: pass the data directories"
          + " of the others, or copies of them, with --compare. Add the others again as new"
          + " members, with empty data directories. Never start a lost member with its old data:"
          + " together with another one it may form a majority of the old cluster that does not"
          + " know of the recovery."
    },
    footer = {
      "",
      "Exit codes: 0 success; 1 refused; 64 invalid options.",
      "",
      "Example:",
      "  quorate recover-quorum --data-dir n2.quorate --compare n4.quorate --yes"
    })
final class RecoverQuorumCommand extends OfflineCommand {
  @Option(
      names = "--compare",
      split = ",",
      hideParamSyntax = true,
      paramLabel = "DIR,...",
      description =
          "Data directories of other surviving servers. The command shows what each has, and"
              + " refuses if one may have writes of clients that --data-dir lacks.")
  private List<Path> compared = List.of();

  @Option(
      names = "--bump-revision",
      paramLabel = "COUNT",
      description =
          "By how much the revision of each keyspace is increased (default: ${DEFAULT-VALUE}). Older"
              + " revisions count as compacted. With 0, revisions and history stay: only if no"
              + " write is lost.")
  private long addedRevisions = 1_000_000_000;

  @Option(
      names = {"-y", "--yes"},
      description = "Recover. Without it, nothing changes.")
  private boolean yes;

  @Option(names = "--dry-run", description = "Change nothing, even with --yes.")
  private boolean dryRun;

  @Option(
      names = "--force",
      description = "Recover although a majority of the members seems to be reachable.")
  private boolean othersAreLost;

  @Option(
      names = "--json",
      description =
          "Print the transactions as a JSON array, and everything else on standard error.")
  private boolean json;

  private RecoverQuorumCommand() {}

  /// A transaction that may be applied partially, for output.
  record Interruption(String name, String outcome, List<Part> parts) {
    /// @param here the state of the part on this server
    /// @param keysBase64 the exact keys; absent if all are text
    record Part(
        String keyspace,
        String here,
        List<String> keys,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> keysBase64) {
      static Part of(InterruptedTransactions.Part part) {
        return new Part(
            part.keyspace(),
            QuorumRecovery.word(part.state()),
            part.keys().stream().map(Bytes::toUtf8).toList(),
            BinaryText.base64(part.keys()));
      }
    }

    static Interruption of(Interrupted transaction) {
      return new Interruption(
          transaction.id().toString(),
          QuorumRecovery.word(transaction.status()),
          transaction.parts().stream().map(Part::of).toList());
    }
  }

  @Override
  public Integer call() throws IOException {
    requireAtLeast(0, "--bump-revision", addedRevisions);
    if (addedRevisions > KeyspaceUpload.REVISION_MAX) {
      throw usageError("--bump-revision %d is too large".formatted(addedRevisions));
    }
    PrintWriter out = json ? err() : out();
    try (QuorumRecovery recovery = QuorumRecovery.open(log())) {
      List<OtherMember> others = recovery.others();
      List<Interruption> transactions =
          recovery.transactions().stream().map(Interruption::of).toList();
      List<String> report = new ArrayList<>(recovery.plan(others));
      report.add(recovery.planOfRevisions(addedRevisions));
      report.addAll(table(transactions));
      List<String> objections = new ArrayList<>();
      recovery.objection(others, othersAreLost).ifPresent(objections::add);
      List<Survivor> survivors = new ArrayList<>();
      for (Path folder : compared) {
        read(recovery, folder, report, objections).ifPresent(survivors::add);
      }
      SurvivorComparison comparison =
          new SurvivorComparison(recovery.asSurvivor(folder().toString()), survivors);
      report.addAll(comparison.report());
      comparison.objection().ifPresent(objections::add);
      report.forEach(out::println);
      if (json) {
        show(true, transactions, (_, _) -> {});
      }
      if (!objections.isEmpty()) {
        throw new CommandFailedException("refused: " + objections.getFirst());
      }
      if (yes && !dryRun) {
        recovery.execute(folder(), "quorate recover-quorum", intention(report), addedRevisions);
        out.printf(
            "Recovered; see %s. Start the server as before, then admit members with 'quorate member"
                + " apply' or 'quorate member add'.%n",
            folder().resolve(QuorumRecovery.RECORD));
        out.println(
            "Never start a lost member with its old data again: it may continue the old cluster"
                + " with other lost members.");
      } else {
        out.println(dryRun ? Confirmation.UNCHANGED : "Nothing was changed. Use --yes to recover.");
      }
    }
    return 0;
  }

  private static List<String> table(List<Interruption> transactions) {
    if (transactions.isEmpty()) {
      return List.of("No transaction seems to be applied partially.");
    }
    Table table = new Table("TRANSACTION", "OUTCOME", "KEYSPACE", "HERE", "KEYS");
    for (Interruption each : transactions) {
      for (Interruption.Part part : each.parts()) {
        String keys = part.keys().isEmpty() ? "-" : String.join(",", part.keys());
        table.row(each.name(), each.outcome(), part.keyspace(), part.here(), keys);
      }
    }
    StringWriter text = new StringWriter();
    table.print(new PrintWriter(text, true));
    List<String> lines = new ArrayList<>(List.of("These transactions may be applied partially:"));
    text.toString().lines().forEach(lines::add);
    return Collections.unmodifiableList(lines);
  }

  /// Adds the logs of another survivor to the report.
  ///
  /// @return empty if it belongs to another cluster
  private Optional<Survivor> read(
      QuorumRecovery recovery, Path folder, List<String> report, List<String> objections)
      throws IOException {
    Path log = Files.isDirectory(folder.resolve("wal")) ? folder.resolve("wal") : folder;
    if (!Files.isDirectory(log)) {
      throw usageError("--compare %s contains no server data".formatted(folder));
    }
    if (Files.isSameFile(log, log())) {
      throw usageError("--compare %s is the directory of --data-dir".formatted(folder));
    }
    try (QuorumRecovery other = QuorumRecovery.open(log)) {
      if (other.identity().clusterId() != recovery.identity().clusterId()) {
        objections.add("%s has the data of another cluster".formatted(folder));
        return Optional.empty();
      }
      report.add("For comparison, %s holds the data of %s:".formatted(folder, other.identity()));
      if (other.damage().isPresent()) {
        report.add("  the data are damaged: " + other.damage().get());
        objections.add(
            "%s is damaged, so it is unknown which writes it had. To recover all the same, leave it out of --compare"
                .formatted(folder));
      }
      other.logs().forEach((name, extent) -> report.add("  %s: %s".formatted(name, extent)));
      return Optional.of(other.asSurvivor(folder.toString()));
    }
  }

  private List<String> intention(List<String> report) {
    List<String> lines = new ArrayList<>(report);
    compared.forEach(other ->
        lines.add(
            "Compared with %s, which has no further writes.".formatted(other.toAbsolutePath())));
    if (othersAreLost) {
      lines.add("The operator confirmed with --force that the others are lost.");
    }
    return lines;
  }
}
