package io.quorate.cli.operate;

import io.quorate.api.auth.UserAddOptions;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthRoleGetRequest;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserChangePasswordRequest;
import io.quorate.api.etcd.AuthUserDeleteRequest;
import io.quorate.api.etcd.AuthUserGetRequest;
import io.quorate.api.etcd.AuthUserGetResponse;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.api.etcd.AuthUserListRequest;
import io.quorate.api.etcd.AuthUserRevokeRoleRequest;
import io.quorate.api.keyspace.BindUserRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.keyspace.ListBindingsRequest;
import io.quorate.cli.CommandGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate user`.
@Command(
    name = "user",
    header = "Creates, changes and deletes users.",
    subcommands = {
      UserCommand.Add.class,
      UserCommand.Get.class,
      UserCommand.ListUsers.class,
      UserCommand.Delete.class,
      UserCommand.Password.class,
      UserCommand.GrantRole.class,
      UserCommand.RevokeRole.class,
      UserCommand.Bind.class,
      UserCommand.Unbind.class,
      UserCommand.ListBindings.class
    },
    footer = {"", "Examples:", "  quorate user add ann", "  quorate user grant-role ann shop"})
public final class UserCommand extends CommandGroup {

  /// The base of commands for one user.
  abstract static class OneUser extends RequestCommand {
    @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
    String name = "";
  }

  /// The base of commands that set a password.
  abstract static class SetPassword extends OneUser {
    @Option(
        names = "--interactive",
        arity = "1",
        paramLabel = "BOOLEAN",
        defaultValue = "true",
        description =
            "Ask for the password if there is a terminal. Otherwise it is a line of standard input"
                + " (default: ${DEFAULT-VALUE}).")
    private boolean interactive = true;

    final String newPassword(String user) throws IOException {
      try {
        return PasswordInput.ofProcess().read(user, interactive);
      } catch (IllegalArgumentException e) {
        throw usageError(e.getMessage());
      }
    }
  }

  @Command(
      name = "add",
      header = "Creates a user.",
      description = {"", "USER may contain the password: NAME:PASSWORD.", ""})
  static final class Add extends SetPassword {
    @Option(
        names = "--new-user-password",
        paramLabel = "PASSWORD",
        description = "The password. Others can see it in the list of processes.")
    private @Nullable String password;

    @Option(
        names = "--no-password",
        description = "The user can only log in with a client certificate.")
    private boolean withoutPassword;

    @Override
    public Integer call() throws IOException {
      int colon = name.indexOf(':');
      boolean isPair = !withoutPassword && password == null && colon >= 0;
      String user = isPair ? name.substring(0, colon) : name;
      if (user.isEmpty()) {
        throw usageError("the name of the user is empty");
      }
      AuthUserAddRequest.Builder request = AuthUserAddRequest.newBuilder().setName(user);
      if (withoutPassword) {
        request.setOptions(UserAddOptions.newBuilder().setNoPassword(true));
      } else {
        String first = isPair ? name.substring(colon + 1) : password;
        request.setPassword(first == null ? newPassword(user) : first);
      }
      return send(AuthGrpc.getUserAddMethod(), request.build(), "User %s created".formatted(user));
    }
  }

  @Command(name = "get", header = "Shows the roles of a user.")
  static final class Get extends OneUser {
    @Option(names = "--detail", description = "Show the permissions of the roles, too.")
    private boolean detailed;

    @Override
    public Integer call() {
      return send(client -> {
        AuthUserGetResponse user =
            client.call(
                AuthGrpc.getUserGetMethod(), AuthUserGetRequest.newBuilder().setName(name).build());
        List<String> roles = user.getRolesList();
        List<String> lines = new ArrayList<>(List.of("User: " + name));
        if (detailed) {
          for (String role : roles) {
            lines.add("");
            lines.addAll(
                RoleCommand.text(
                    role,
                    client.call(
                        AuthGrpc.getRoleGetMethod(),
                        AuthRoleGetRequest.newBuilder().setRole(role).build())));
          }
        } else {
          lines.add(("Roles: " + String.join(" ", roles)).strip());
        }
        return Answer.of(user, lines);
      });
    }
  }

  @Command(name = "list", header = "Lists the users.")
  static final class ListUsers extends RequestCommand {
    @Override
    public Integer call() {
      return send(
          AuthGrpc.getUserListMethod(),
          AuthUserListRequest.getDefaultInstance(),
          all -> Answer.of(all, all.getUsersList()));
    }
  }

  @Command(name = "delete", header = "Deletes a user.")
  static final class Delete extends OneUser {
    @Override
    public Integer call() {
      return send(
          AuthGrpc.getUserDeleteMethod(),
          AuthUserDeleteRequest.newBuilder().setName(name).build(),
          "User %s deleted".formatted(name));
    }
  }

  @Command(name = "passwd", header = "Changes the password of a user.")
  static final class Password extends SetPassword {
    @Override
    public Integer call() throws IOException {
      return send(
          AuthGrpc.getUserChangePasswordMethod(),
          AuthUserChangePasswordRequest.newBuilder()
              .setName(name)
              .setPassword(newPassword(name))
              .build(),
          "Password updated");
    }
  }

  /// The base of commands for one role of a user.
  abstract static class RoleOfUser extends OneUser {
    @Parameters(index = "1", paramLabel = "ROLE", description = "The name of the role.")
    String role = "";
  }

  @Command(name = "grant-role", header = "Gives a role to a user.")
  static final class GrantRole extends RoleOfUser {
    @Override
    public Integer call() {
      return send(
          AuthGrpc.getUserGrantRoleMethod(),
          AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(role).build(),
          "Role %s is granted to user %s".formatted(role, name));
    }
  }

  @Command(name = "revoke-role", header = "Takes a role from a user.")
  static final class RevokeRole extends RoleOfUser {
    @Override
    public Integer call() {
      return send(
          AuthGrpc.getUserRevokeRoleMethod(),
          AuthUserRevokeRoleRequest.newBuilder().setName(name).setRole(role).build(),
          "Role %s is revoked from user %s".formatted(role, name));
    }
  }

  @Command(
      name = "bind",
      header = "Confines a user to a keyspace.",
      description = {
        "",
        "The user's calls then use this keyspace. It needs no role there, and can do nothing elsewhere.",
        ""
      })
  static final class Bind extends OneUser {
    @Parameters(index = "1", paramLabel = "KEYSPACE", description = "The name of the keyspace.")
    String target = "";

    @Override
    public Integer call() {
      String bound = "User %s is bound to keyspace %s".formatted(name, target);
      return send(
          KeyspacesGrpc.getBindUserMethod(),
          BindUserRequest.newBuilder().setUser(name).setKeyspace(target).build(),
          done ->
              Answer.of(
                  done,
                  done.getAuthEnabled()
                      ? bound
                      : bound + ", but keyspaces are open to all until 'quorate auth enable'"));
    }
  }

  @Command(name = "unbind", header = "Frees a user from its keyspace; its roles apply again.")
  static final class Unbind extends OneUser {
    @Override
    public Integer call() {
      return send(
          KeyspacesGrpc.getBindUserMethod(),
          BindUserRequest.newBuilder().setUser(name).build(),
          "User %s is not bound to a keyspace".formatted(name));
    }
  }

  @Command(name = "bindings", header = "Lists the bound users with their keyspaces.")
  static final class ListBindings extends RequestCommand {
    @Override
    public Integer call() {
      return send(
          KeyspacesGrpc.getListBindingsMethod(),
          ListBindingsRequest.getDefaultInstance(),
          all ->
              Answer.of(
                  all,
                  all.getBindingsList().stream()
                      .map(each ->
                          each.getUser()
                              + ", "
                              + each.getKeyspace()
                              + (each.getDropped() ? " (dropped)" : ""))
                      .toList()));
    }
  }
}
