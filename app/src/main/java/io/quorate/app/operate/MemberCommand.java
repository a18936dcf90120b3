package io.quorate.app.operate;

import io.quorate.app.CommandGroup;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// `quorate member`.
@Command(
    name = "member",
    header = "Lists, adds, removes and changes members.",
    subcommands = {
      MemberCommand.ListMembers.class,
      MemberCommand.Add.class,
      MemberCommand.Remove.class,
      MemberCommand.Update.class,
      MemberCommand.Promote.class
    },
    footer = {
      "",
      "Examples:",
      "  quorate member list -w table",
      "  quorate member add n4 --peer-urls http://10.0.0.4:2380",
      "  quorate member remove 8e9e05c52164694d"
    })
public final class MemberCommand extends CommandGroup {

  @Command(name = "list", header = "Lists the members.")
  static final class ListMembers extends RequestCommand {
    private static final List<String> HEADING =
        List.of("ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner");

    @Override
    public Integer call() {
      return send(
          "MemberList",
          Map.of("linearizable", true),
          response ->
              new Answer(
                  response,
                  HEADING,
                  response.path("members").valueStream().map(ListMembers::row).toList()));
    }

    private static List<String> row(JsonNode member) {
      String name = member.path("name").asString();
      return List.of(
          Answer.hex(member.path("ID")),
          name.isEmpty() ? "unstarted" : "started",
          name,
          addresses(member.path("peerURLs")),
          addresses(member.path("clientURLs")),
          Boolean.toString(member.path("isLearner").asBoolean()));
    }

    private static String addresses(JsonNode several) {
      return several.valueStream().map(JsonNode::asString).collect(Collectors.joining(","));
    }
  }

  @Command(
      name = "add",
      header = "Adds a member, to be started afterwards.",
      description = {"", "Prints the settings with which the new server must start.", ""})
  static final class Add extends RequestCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the new member.")
    private String name = "";

    @Option(
        names = "--peer-urls",
        paramLabel = "URL,...",
        hideParamSyntax = true,
        required = true,
        split = ",",
        description = "The addresses at which the other members reach it.")
    private List<String> addresses = List.of();

    @Option(names = "--learner", description = "It gets no vote until it is promoted.")
    private boolean learner;

    @Override
    public Integer call() {
      return send(
          "MemberAdd",
          Map.of("peerURLs", addresses, "isLearner", learner),
          added ->
              Answer.of(
                  added,
                  "Member %s added%sto cluster %s"
                      .formatted(
                          Answer.hex(added.at("/member/ID")),
                          learner ? " as learner " : " ",
                          Answer.hex(added.at("/header/cluster_id"))),
                  "",
                  "ETCD_NAME=\"%s\"".formatted(name),
                  "ETCD_INITIAL_CLUSTER=\"%s\"".formatted(initialCluster(added)),
                  "ETCD_INITIAL_ADVERTISE_PEER_URLS=\"%s\"".formatted(String.join(",", addresses)),
                  "ETCD_INITIAL_CLUSTER_STATE=\"existing\""));
    }

    private String initialCluster(JsonNode added) {
      return added
          .path("members")
          .valueStream()
          .flatMap(member -> {
            boolean isNew = member.path("ID").equals(added.at("/member/ID"));
            String known = isNew ? name : member.path("name").asString();
            return member.path("peerURLs").valueStream().map(url -> known + "=" + url.asString());
          })
          .collect(Collectors.joining(","));
    }
  }

  /// The base of commands that change one member.
  abstract static class OneMember extends RequestCommand {
    @Parameters(
        paramLabel = "ID",
        converter = HexId.class,
        description = "The member, as 'quorate member list' shows it.")
    long id;

    final int change(String method, Map<String, ?> request, String how) {
      return send(
          method,
          request,
          done ->
              Answer.of(
                  done,
                  "Member %x %s cluster %s"
                      .formatted(id, how, Answer.hex(done.at("/header/cluster_id")))));
    }
  }

  @Command(
      name = "remove",
      header = "Removes a member for good.",
      description = {"", "Its server stops. It cannot return with its data.", ""})
  static final class Remove extends OneMember {
    @Override
    public Integer call() {
      return change("MemberRemove", Map.of("ID", id), "removed from");
    }
  }

  @Command(name = "update", header = "Changes the addresses of a member.")
  static final class Update extends OneMember {
    @Option(
        names = "--peer-urls",
        paramLabel = "URL,...",
        hideParamSyntax = true,
        required = true,
        split = ",",
        description = "The addresses at which the other members reach it from now on.")
    private List<String> addresses = List.of();

    @Override
    public Integer call() {
      return change("MemberUpdate", Map.of("ID", id, "peerURLs", addresses), "updated in");
    }
  }

  @Command(name = "promote", header = "Gives a learner its vote.")
  static final class Promote extends OneMember {
    @Override
    public Integer call() {
      return change("MemberPromote", Map.of("ID", id), "promoted in");
    }
  }
}
