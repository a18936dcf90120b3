package io.quorate.cli.operate;

import io.grpc.MethodDescriptor;
import io.quorate.bytes.Bytes;
import io.quorate.cli.ClusterCommand;
import io.quorate.client.EtcdClient;
import io.quorate.server.flags.GoDuration;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Option;

/// The base of commands that send requests of etcd's API. They have the names, options and output
/// of etcdctl's commands.
public abstract class RequestCommand extends ClusterCommand {
  @Option(
      names = {"-w", "--write-out"},
      paramLabel = "FORM",
      defaultValue = "${env:ETCDCTL_WRITE_OUT:-simple}",
      completionCandidates = OutputForm.Names.class,
      description = "simple, table (for lists), json or fields (default: ${DEFAULT-VALUE}).")
  private String form = "simple";

  @Option(
      names = "--command-timeout",
      paramLabel = "DURATION",
      defaultValue = "${env:ETCDCTL_COMMAND_TIMEOUT:-15s}",
      description = "Time limit of a request, connecting included (default: ${DEFAULT-VALUE}).")
  private String timeout = "15s";

  @Option(
      names = "--hex",
      description =
          "Print keys and values as hexadecimal bytes such as \\x6b, in the simple form. In the"
              + " others, print IDs as hexadecimal numbers.")
  private boolean hex;

  /// The command timeout includes what these limit.
  @Option(
      names = {"--dial-timeout", "--keepalive-time", "--keepalive-timeout"},
      paramLabel = "DURATION",
      hidden = true,
      description = "Has no effect; accepted because etcdctl has it.")
  @SuppressWarnings("UnusedVariable") // for picocli, which sets it
  private List<String> ignored = List.of();

  RequestCommand() {}

  /// @throws picocli.CommandLine.ParameterException if there is no such form
  protected final OutputForm form() {
    return json()
        ? OutputForm.JSON
        : parseName("--write-out", form, OutputForm.values(), OutputForm::word);
  }

  @Override
  protected final Duration timeout() {
    return GoDuration.parse(timeout)
        .filter(Duration::isPositive)
        .orElseThrow(
            () -> usageError("--command-timeout %s: use %s".formatted(timeout, GoDuration.FORM)));
  }

  /// Whether IDs are printed as hexadecimal numbers.
  protected final boolean hasHexIds() {
    return hex;
  }

  /// A key or value as the simple form shows it.
  protected final Bytes shown(Bytes value) {
    return hex ? Bytes.utf8(HexFormat.of().withPrefix("\\x").formatHex(value.toArray())) : value;
  }

  /// Calls a method of etcd's API, and prints the response.
  final <Q, R> int send(MethodDescriptor<Q, R> method, Q request, Function<R, Answer> answer) {
    return send(client -> answer.apply(client.call(method, request)));
  }

  /// Calls a method of etcd's API, and prints this sentence for people.
  final <Q, R> int send(MethodDescriptor<Q, R> method, Q request, String sentence) {
    return send(method, request, done -> Answer.of(done, sentence));
  }

  /// Prints an answer in the form that the command line names.
  protected final void print(Answer answer) {
    form().print(answer, out(), hex);
  }

  /// Sends requests, and prints the answer.
  final int send(Function<EtcdClient, Answer> requests) {
    OutputForm parsed = form(); // a mistake there must be found before the requests
    return ask(
        requests,
        answer -> {
          parsed.print(answer, out(), hex);
          return DONE;
        });
  }
}
