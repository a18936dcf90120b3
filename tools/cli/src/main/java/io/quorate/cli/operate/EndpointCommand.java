package io.quorate.cli.operate;

import static java.util.stream.Collectors.joining;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.quorate.api.etcd.HashKVRequest;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.StatusRequest;
import io.quorate.api.etcd.StatusResponse;
import io.quorate.bytes.Bytes;
import io.quorate.cli.Access;
import io.quorate.cli.CommandGroup;
import io.quorate.cli.Concurrently;
import io.quorate.cli.OutputForm;
import io.quorate.client.ClusterMember;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.ReadLevel;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate endpoint`.
@Command(
    name = "endpoint",
    header = "Asks each endpoint about its health, status or data.",
    description = {"", "'quorate status' tells more about the replicas of a cluster."},
    subcommands = {
      EndpointCommand.Health.class,
      EndpointCommand.Status.class,
      EndpointCommand.HashKv.class
    },
    footer = {
      "",
      "Examples:",
      "  quorate endpoint health --endpoints 10.0.0.1:2379,10.0.0.2:2379",
      "  quorate endpoint status --cluster -w table"
    })
public final class EndpointCommand extends CommandGroup {

  /// The base of commands that ask each endpoint.
  abstract static class EachEndpoint extends KeyspaceRequestCommand {
    @Option(names = "--cluster", description = "Ask all members of the cluster.")
    private boolean cluster;

    /// The given endpoints, or the addresses of all members.
    final List<Endpoint> endpoints() {
      List<Endpoint> given = parsedEndpoints();
      if (!cluster) {
        return given;
      }
      try (EtcdClient client = connect()) {
        return client.members().stream()
            .map(ClusterMember::clientUrls)
            .flatMap(List::stream)
            .map(url -> Access.advertised(url, given.getFirst()))
            .toList();
      }
    }

    /// Prints the response of each endpoint, and an error for each that does not answer.
    ///
    /// @param name of the response in JSON
    /// @param row the cells after the endpoint
    final <Q, R extends Message> int askEach(
        MethodDescriptor<Q, R> method,
        Q request,
        String name,
        List<String> heading,
        Function<R, List<String>> row) {
      List<Map<String, Object>> responses = new ArrayList<>();
      List<List<String>> rows = new ArrayList<>();
      int code = DONE;
      for (Endpoint endpoint : endpoints()) {
        String address = endpoint.toString();
        try (EtcdClient client = connect(List.of(endpoint))) {
          R response = client.call(method, request);
          Map<String, Object> fields = new LinkedHashMap<>();
          fields.put("Endpoint", address);
          fields.put(name, Messages.json(response));
          responses.add(fields);
          rows.add(Stream.concat(Stream.of(address), row.apply(response).stream()).toList());
        } catch (EtcdException e) {
          code = failed(String.valueOf(e.getMessage()));
        }
      }
      print(new Answer(Answer.json(responses), heading, rows));
      return code;
    }
  }

  @Command(
      name = "health",
      header = "Checks that each endpoint can use the cluster, and that there is no alarm.")
  static final class Health extends EachEndpoint {
    private static final List<String> HEADING = List.of("Endpoint", "Health", "Took", "Error");
    private static final Bytes ANY_KEY = Bytes.utf8("health");

    /// @param error empty if the endpoint is healthy
    private record Report(Endpoint endpoint, String took, String error) {
      Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("endpoint", endpoint.toString());
        fields.put("health", error.isEmpty());
        fields.put("took", took);
        if (!error.isEmpty()) {
          fields.put("error", error);
        }
        return fields;
      }

      List<String> row() {
        return List.of(endpoint.toString(), Boolean.toString(error.isEmpty()), took, error);
      }
    }

    @Override
    public Integer call() {
      OutputForm form = form();
      List<Report> reports = Concurrently.map(endpoints(), this::check);
      if (form == OutputForm.SIMPLE) {
        reports.forEach(this::print);
      } else {
        print(
            new Answer(
                Answer.json(reports.stream().map(Report::fields).toList()),
                HEADING,
                reports.stream().map(Report::row).toList()));
      }
      return reports.stream().allMatch(each -> each.error.isEmpty()) ? DONE : FAILED;
    }

    private void print(Report report) {
      if (report.error.isEmpty()) {
        out()
            .println(
                "%s is healthy: successfully committed proposal: took = %s"
                    .formatted(report.endpoint, report.took));
      } else {
        failed("%s is unhealthy: %s".formatted(report.endpoint, report.error));
      }
    }

    private Report check(Endpoint endpoint) {
      long began = System.nanoTime();
      String error;
      try (EtcdClient client = connect(List.of(endpoint))) {
        error = error(client);
      } catch (EtcdException e) {
        error = e.failure().toString();
      }
      BigDecimal millis = BigDecimal.valueOf(System.nanoTime() - began, 6);
      return new Report(endpoint, millis.toPlainString() + "ms", error);
    }

    /// A user without the permission for the key learns only that the cluster answers.
    private static String error(EtcdClient client) {
      try {
        client.get(ANY_KEY, ReadLevel.LINEARIZABLE);
      } catch (EtcdException e) {
        if (!e.failure().code().equals("PERMISSION_DENIED")) {
          throw e;
        }
      }
      String alarms =
          AlarmCommand.alarms(client).getAlarmsList().stream()
              .map(alarm -> alarm.getAlarm().name())
              .distinct()
              .collect(joining(" "));
      return alarms.isEmpty() ? "" : "Active Alarm(s): " + alarms;
    }
  }

  @Command(name = "status", header = "Shows the status of each endpoint.")
  static final class Status extends EachEndpoint {
    private static final List<String> HEADING =
        List.of(
            "Endpoint",
            "ID",
            "Version",
            "DB Size",
            "Is Leader",
            "Is Learner",
            "Raft Term",
            "Raft Index",
            "Raft Applied Index",
            "Errors");

    @Override
    public Integer call() {
      return askEach(
          MaintenanceGrpc.getStatusMethod(),
          StatusRequest.getDefaultInstance(),
          "Status",
          HEADING,
          Status::row);
    }

    private static List<String> row(StatusResponse status) {
      long id = status.getHeader().getMemberId();
      return List.of(
          Long.toHexString(id),
          status.getVersion(),
          GoSize.of(status.getDbSize()),
          Boolean.toString(status.getLeader() == id),
          Boolean.toString(status.getIsLearner()),
          Long.toUnsignedString(status.getRaftTerm()),
          Long.toUnsignedString(status.getRaftIndex()),
          Long.toUnsignedString(status.getRaftAppliedIndex()),
          String.join(", ", status.getErrorsList()));
    }
  }

  @Command(name = "hashkv", header = "Shows a hash of the keys at each endpoint.")
  static final class HashKv extends EachEndpoint {
    @Option(
        names = "--rev",
        paramLabel = "REVISION",
        description =
            "The last revision that counts; 0 for the latest (default: ${DEFAULT-VALUE}).")
    private long revision = 0;

    @Override
    public Integer call() {
      return askEach(
          MaintenanceGrpc.getHashKVMethod(),
          HashKVRequest.newBuilder().setRevision(revision).build(),
          "HashKV",
          List.of("Endpoint", "Hash"),
          response -> List.of(Integer.toUnsignedString(response.getHash())));
    }
  }
}
