package io.quorate.app.operate;

import io.quorate.app.CommandGroup;
import io.quorate.bytes.Bytes;
import io.quorate.client.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// `quorate role`.
@Command(
    name = "role",
    header = "Creates and deletes roles, and changes their permissions.",
    subcommands = {
      RoleCommand.Add.class,
      RoleCommand.Get.class,
      RoleCommand.ListRoles.class,
      RoleCommand.Delete.class,
      RoleCommand.GrantPermission.class,
      RoleCommand.RevokePermission.class
    },
    footer = {
      "",
      "Examples:",
      "  quorate role add shop",
      "  quorate role grant-permission shop readwrite shop/ --prefix"
    })
public final class RoleCommand extends CommandGroup {
  private static final List<String> ACCESS = List.of("read", "write", "readwrite");

  /// The permissions of a role, for people.
  static List<String> text(String role, JsonNode response) {
    JsonNode permissions = response.path("perm");
    if (role.equals("root") && permissions.isEmpty()) {
      permissions = Answer.json(List.of(Map.of("permType", 2, "range_end", new byte[1])));
    }
    List<String> lines = new ArrayList<>();
    lines.add("Role " + role);
    lines.add("KV Read:");
    lines.addAll(ranges(permissions, "read"));
    lines.add("KV Write:");
    lines.addAll(ranges(permissions, "write"));
    return lines;
  }

  private static List<String> ranges(JsonNode permissions, String access) {
    return permissions
        .valueStream()
        .filter(each -> ACCESS.get(each.path("permType").asInt()).contains(access))
        .map(each ->
            "\t"
                + text(
                    new KeyRange(
                        Bytes.utf8(Answer.text(each.path("key"))),
                        Bytes.utf8(Answer.text(each.path("range_end"))))))
        .toList();
  }

  private static String text(KeyRange keys) {
    boolean isPrefix = !keys.isOneKey() && keys.equals(KeyRange.prefix(keys.first()));
    return bounds(keys) + (isPrefix ? " (prefix %s)".formatted(keys.first().toUtf8()) : "");
  }

  private static String bounds(KeyRange keys) {
    String first = keys.first().toUtf8();
    if (keys.isOneKey()) {
      return first;
    }
    return keys.end().equals(KeyRange.from(keys.first()).end())
        ? "[%s, <open ended>".formatted(first)
        : "[%s, %s)".formatted(first, keys.end().toUtf8());
  }

  /// The base of commands for one role.
  abstract static class OneRole extends KeyspaceRequestCommand {
    @Parameters(index = "0", paramLabel = "ROLE", description = "The name of the role.")
    String name = "";
  }

  @Command(name = "add", header = "Creates a role.")
  static final class Add extends OneRole {
    @Override
    public Integer call() {
      return send("RoleAdd", Map.of("name", name), "Role %s created".formatted(name));
    }
  }

  @Command(name = "get", header = "Shows the permissions of a role.")
  static final class Get extends OneRole {
    @Override
    public Integer call() {
      return send("RoleGet", Map.of("role", name), role -> Answer.of(role, text(name, role)));
    }
  }

  @Command(name = "list", header = "Lists the roles.")
  static final class ListRoles extends RequestCommand {
    @Override
    public Integer call() {
      return send("RoleList", Map.of(), all -> Answer.ofNames(all, "roles"));
    }
  }

  @Command(name = "delete", header = "Deletes a role.")
  static final class Delete extends OneRole {
    @Override
    public Integer call() {
      return send("RoleDelete", Map.of("role", name), "Role %s deleted".formatted(name));
    }
  }

  @Command(name = "grant-permission", header = "Gives a role access to keys.")
  static final class GrantPermission extends OneRole {
    @Parameters(
        index = "1",
        paramLabel = "ACCESS",
        completionCandidates = Access.class,
        description = "read, write or readwrite.")
    private String access = "";

    @Parameters(
        index = "2..3",
        arity = "1..2",
        paramLabel = "KEY [END]",
        hideParamSyntax = true,
        description = "The key, or the first of a range and the first one after it.")
    private List<String> keys = List.of();

    @ArgGroup private @Nullable OpenRange open;

    /// For completion.
    static final class Access extends ArrayList<String> {
      private static final long serialVersionUID = 1L;

      Access() {
        super(ACCESS);
      }
    }

    @Override
    public Integer call() {
      String type = parseName("ACCESS", access, ACCESS.toArray(String[]::new), Function.identity());
      KeyRange range = parseOption("range", keys, words -> OpenRange.parse(open, words));
      Map<String, ?> permission =
          Map.of(
              "permType",
              type.toUpperCase(Locale.ROOT),
              "key",
              range.first(),
              "range_end",
              range.end());
      return send(
          "RoleGrantPermission",
          Map.of("name", name, "perm", permission),
          "Role %s updated".formatted(name));
    }
  }

  @Command(
      name = "revoke-permission",
      header = "Takes the access to keys from a role.",
      description = {"", "The keys must be those of a permission that was granted.", ""})
  static final class RevokePermission extends OneRole {
    @Parameters(
        index = "1..2",
        arity = "1..2",
        paramLabel = "KEY [END]",
        hideParamSyntax = true,
        description = "The key, or the first of a range and the first one after it.")
    private List<String> keys = List.of();

    @ArgGroup private @Nullable OpenRange open;

    @Override
    public Integer call() {
      KeyRange range = parseOption("range", keys, words -> OpenRange.parse(open, words));
      return send(
          "RoleRevokePermission",
          Map.of("role", name, "key", range.first(), "range_end", range.end()),
          "Permission of %s %s is revoked from role %s"
              .formatted(range.isOneKey() ? "key" : "range", bounds(range), name));
    }
  }
}
