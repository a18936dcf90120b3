package io.quorate.cli.operate;

import io.grpc.MethodDescriptor;
import io.quorate.bytes.Bytes;
import io.quorate.cli.ClusterCommand;
import io.quorate.client.EtcdClient;
import java.util.HexFormat;
import java.util.function.Function;
import picocli.CommandLine.Option;

/// The base of commands that send requests of etcd's API. They have the names, options and output
/// of etcdctl's commands.
public abstract class RequestCommand extends ClusterCommand {
  @Option(
      names = "--hex",
      description =
          "Print keys and values as hexadecimal bytes such as \\x6b, in the simple form. In the"
              + " others, print IDs as hexadecimal numbers.")
  private boolean hex;

  RequestCommand() {}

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
    AnswerPrinter.print(answer, form(), out(), hex);
  }

  /// Sends requests, and prints the answer.
  final int send(Function<EtcdClient, Answer> requests) {
    return ask(
        requests,
        answer -> {
          print(answer);
          return DONE;
        });
  }
}
