package io.quorate.app.operate;

import io.quorate.app.CommandGroup;
import io.quorate.client.EtcdClient;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

/// `quorate alarm`.
@Command(
    name = "alarm",
    header = "Lists and removes alarms.",
    description = {"", "While there is an alarm, writes may be refused. First remove its cause."},
    subcommands = {AlarmCommand.ListAlarms.class, AlarmCommand.Disarm.class})
public final class AlarmCommand extends CommandGroup {
  private static final List<String> TYPES = List.of("NONE", "NOSPACE", "CORRUPT");

  /// The alarms of all members.
  static JsonNode alarms(EtcdClient client) {
    return RequestCommand.call(client, "Alarm", Map.of());
  }

  static String type(JsonNode alarm) {
    return TYPES.get(alarm.path("alarm").asInt());
  }

  private static Answer answer(JsonNode response) {
    Stream<String> lines =
        response
            .path("alarms")
            .valueStream()
            .map(each ->
                "memberID:%s alarm:%s".formatted(each.path("memberID").asBigInteger(), type(each)));
    return Answer.of(response, lines.toList());
  }

  @Command(name = "list", header = "Lists the alarms of all members.")
  static final class ListAlarms extends RequestCommand {
    @Override
    public Integer call() {
      return send(client -> answer(alarms(client)));
    }
  }

  @Command(name = "disarm", header = "Removes all alarms, and prints them.")
  static final class Disarm extends RequestCommand {
    @Override
    public Integer call() {
      return send(client -> {
        JsonNode present = alarms(client);
        for (JsonNode alarm : present.path("alarms")) {
          call(
              client,
              "Alarm",
              Map.of(
                  "action",
                  "DEACTIVATE",
                  "memberID",
                  alarm.path("memberID").asBigInteger().longValue(),
                  "alarm",
                  type(alarm)));
        }
        return answer(present);
      });
    }
  }
}
