package io.quorate.app.operate;

import io.quorate.app.CommandGroup;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import java.util.Map;
import picocli.CommandLine.Command;

/// `quorate auth`.
@Command(
    name = "auth",
    header = "Enables and disables authentication.",
    description = {"", "While it is enabled, clients must log in. First create the user 'root'."},
    subcommands = {AuthCommand.Enable.class, AuthCommand.Disable.class, AuthCommand.Status.class})
public final class AuthCommand extends CommandGroup {

  @Command(
      name = "enable",
      header = "Requires a login from now on.",
      description = {"", "Gives the role 'root' to the user 'root', who must exist.", ""})
  static final class Enable extends RequestCommand {
    private static final String ROOT = "root";
    private static final String NO_ROOT_ROLE = "etcdserver: root user does not have root role";

    @Override
    public Integer call() {
      return send(client -> {
        try {
          return enable(client);
        } catch (EtcdException e) {
          if (!e.failure().message().equals(NO_ROOT_ROLE)) {
            throw e;
          }
        }
        if (call(client, "RoleList", Map.of())
            .path("roles")
            .valueStream()
            .noneMatch(role -> role.asString().equals(ROOT))) {
          call(client, "RoleAdd", Map.of("name", ROOT));
        }
        call(client, "UserGrantRole", Map.of("user", ROOT, "role", ROOT));
        return enable(client);
      });
    }

    private static Answer enable(EtcdClient client) {
      return Answer.of(call(client, "AuthEnable", Map.of()), "Authentication Enabled");
    }
  }

  @Command(name = "disable", header = "Opens the cluster to everybody.")
  static final class Disable extends RequestCommand {
    @Override
    public Integer call() {
      return send("AuthDisable", Map.of(), "Authentication Disabled");
    }
  }

  @Command(name = "status", header = "Shows whether authentication is enabled.")
  static final class Status extends RequestCommand {
    @Override
    public Integer call() {
      return send(
          "AuthStatus",
          Map.of(),
          status ->
              Answer.of(
                  status,
                  "Authentication Status: " + status.path("enabled").asBoolean(),
                  "AuthRevision: " + status.path("authRevision").asBigInteger()));
    }
  }
}
