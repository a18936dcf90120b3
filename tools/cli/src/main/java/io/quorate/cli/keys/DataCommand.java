package io.quorate.cli.keys;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.quorate.cli.OutputForm;
import io.quorate.cli.ValueWriter;
import io.quorate.cli.operate.Answer;
import io.quorate.cli.operate.KeyspaceRequestCommand;
import io.quorate.client.Compacted;
import io.quorate.client.Deleted;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.Written;
import java.io.PrintWriter;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// The base of commands that read or write the data of one keyspace.
public abstract class DataCommand extends KeyspaceRequestCommand {
  private static final int UNKNOWN = 3;

  protected DataCommand() {}

  /// Sends a request to the keyspace.
  protected <T> T send(EtcdClient client, Function<EtcdClient, T> request) {
    return request.apply(client);
  }

  /// Sends a write to the cluster and prints the result.
  final <T> int write(Function<EtcdClient, Outcome<T>> request, BiConsumer<T, PrintWriter> people) {
    OutputForm form = form(); // a mistake there must be found before the write
    return write(
        request,
        result -> {
          if (result instanceof Compacted && program().isOfEtcd() && !json()) {
            people.accept(result, out()); // etcdctl reports a compaction in no other form
          } else if (json() || !form.isForPrograms()) {
            show(result, people);
          } else {
            print(Answer.of(response(result)));
          }
        });
  }

  /// Sends a write to the cluster and prints etcd's response.
  protected final <Q, R extends Message> int write(MethodDescriptor<Q, R> method, Q request) {
    OutputForm form = form();
    return write(client -> client.write(method, request), response -> print(response, form));
  }

  /// As [#write(MethodDescriptor, Object)].
  ///
  /// @param report what `--json` prints of the response
  final <Q, R extends Message> int write(
      MethodDescriptor<Q, R> method, Q request, Function<R, Object> report) {
    OutputForm form = form();
    return write(
        client -> client.write(method, request),
        response -> {
          if (json()) {
            show(report.apply(response), (_, _) -> {});
          } else {
            print(response, form);
          }
        });
  }

  /// Prints a response of etcd.
  final void print(Message response, OutputForm form) {
    try (ValueWriter out = values()) {
      new ResponsePrinter(form, hasHexIds(), this::shown, out).print(response);
    }
  }

  private <T> int write(Function<EtcdClient, Outcome<T>> request, Consumer<T> done) {
    return ask(
        client -> send(client, request),
        outcome ->
            switch (outcome) {
              case Outcome.Done(var result) -> {
                done.accept(result);
                yield DONE;
              }
              case Outcome.Failed(var failure) -> failed(failure.toString());
              case Outcome.Unknown(var failure) -> {
                failed("unknown whether the write was executed: " + failure);
                yield UNKNOWN;
              }
            });
  }

  /// The fields that etcd's response has.
  private static Map<String, Object> response(Object result) {
    return switch (result) {
      case Written(var revision) -> Map.of("header", Map.of("revision", revision));
      case Deleted(var revision, var count) ->
          Map.of("header", Map.of("revision", revision), "deleted", count);
      case Compacted(var revision, _) -> Map.of("header", Map.of("revision", revision));
      default -> throw new IllegalArgumentException("no result of a write: " + result);
    };
  }
}
