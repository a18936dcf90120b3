package io.quorate.cli.txn;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.api.etcd.Compare;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.cli.QuotedWord;
import io.quorate.cli.StandardStream;
import io.quorate.cli.keys.DataCommand;
import io.quorate.cli.keys.DeleteCommand;
import io.quorate.cli.keys.GetCommand;
import io.quorate.cli.keys.KeyCommand;
import io.quorate.cli.keys.PutCommand;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/// `quorate txn`. Without a command below it, it reads a txn as etcdctl does.
@Command(
    name = "txn",
    header = "Runs transactions over several keyspaces, or etcd's txn.",
    description = {
      "",
      "A transaction over several keyspaces is atomic and strictly serializable. If its coordinator"
          + " fails, other members finish it within seconds. Use list and resolve for transactions"
          + " that are stuck nevertheless.",
      "",
      "Without COMMAND, reads a txn of one keyspace from standard input, as etcdctl: conditions"
          + " such as mod(\"key\") > \"0\", the requests to execute if all hold, and those to"
          + " execute otherwise. An empty line ends each of the three lists."
    },
    customSynopsis = {"quorate txn COMMAND", "quorate txn [-i] [OPTIONS]"},
    commandListHeading = "%nCommands:%n",
    subcommands = {RunCommand.class, ListCommand.class, ResolveCommand.class},
    footer = {
      "",
      "Examples:",
      "  quorate txn run in north get ada in south get bob",
      "  quorate txn run in north if ada = 100 put ada 70 in south put bob 130",
      "  quorate txn list --json",
      "  quorate txn resolve 8e9e05c52164694d/3/17 --reason 'ann: the machine is gone'",
      "  quorate txn --interactive"
    })
public final class TxnCommand extends DataCommand {
  @Option(
      names = {"-i", "--interactive"},
      description = "Ask for the conditions and requests.")
  private boolean interactive;

  @Override
  public Integer call() throws IOException {
    if (!interactive && StandardStream.INPUT.isTerminal()) {
      throw missingCommand();
    }
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    List<Compare> conditions = new ArrayList<>();
    for (String line : section("compares:", input)) {
      conditions.add(requireValid(() -> Comparison.parse(line)));
    }
    List<RequestOp> success = requests("success requests (get, put, del):", input);
    List<RequestOp> failure = requests("failure requests (get, put, del):", input);
    if (!interactive && conditions.isEmpty() && success.isEmpty() && failure.isEmpty()) {
      throw missingCommand();
    }
    return write(
        KVGrpc.getTxnMethod(),
        TxnRequest.newBuilder()
            .addAllCompare(conditions)
            .addAllSuccess(success)
            .addAllFailure(failure)
            .build());
  }

  private List<String> section(String title, BufferedReader input) throws IOException {
    if (interactive) {
      out().println(title);
    }
    List<String> lines = new ArrayList<>();
    for (String line = input.readLine(); line != null && !line.isBlank(); line = input.readLine()) {
      lines.add(line);
    }
    return lines;
  }

  private List<RequestOp> requests(String title, BufferedReader input) throws IOException {
    List<RequestOp> requests = new ArrayList<>();
    for (String line : section(title, input)) {
      requests.add(request(line));
    }
    return requests;
  }

  private RequestOp request(String line) throws IOException {
    List<String> words = requireValid(() -> QuotedWord.ofLine(line));
    KeyCommand command =
        switch (words.getFirst()) {
          case "get" -> new GetCommand();
          case "put" -> new PutCommand();
          case "del" -> new DeleteCommand();
          default ->
              throw usageError("'%s' is invalid: expected get, put or del".formatted(line.strip()));
        };
    try {
      parser(command).parseArgs(words.stream().skip(1).toArray(String[]::new));
      return command.operation();
    } catch (ParameterException e) {
      throw usageError("'%s' is invalid: %s".formatted(line.strip(), e.getMessage()));
    }
  }
}
