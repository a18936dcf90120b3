package io.quorate.app;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.auth.Permission;
import io.quorate.api.etcd.AuthDisableRequest;
import io.quorate.api.etcd.AuthEnableRequest;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthRoleAddRequest;
import io.quorate.api.etcd.AuthRoleGetRequest;
import io.quorate.api.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserGetRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.api.etcd.AuthUserListRequest;
import io.quorate.api.etcd.AuthenticateRequest;
import java.util.List;

/// The users and roles in a [StoredSample].
final class StoredUsers {
  static final String ROOT = "root";

  private final AuthGrpc.AuthBlockingStub auth;

  StoredUsers(ManagedChannel channel) {
    auth = AuthGrpc.newBlockingStub(channel);
  }

  /// Adds a user and a role with this name. The role may write the keys below `NAME/`.
  void write(String name) {
    var _ =
        auth.userAdd(
            AuthUserAddRequest.newBuilder().setName(name).setPassword(password(name)).build());
    var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
    Permission.Builder permission =
        Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setKey(ByteString.copyFromUtf8(name + "/"))
            .setRangeEnd(ByteString.copyFromUtf8(name + "0"));
    var _ =
        auth.roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder().setName(name).setPerm(permission).build());
    var _ =
        auth.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
  }

  private static String password(String user) {
    return "password of " + user;
  }

  /// Each user with its roles and their permissions; nothing if there are no users. Enables
  /// authentication for a moment, and fails unless each user can log in.
  String describe() {
    List<String> users = auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList();
    if (users.isEmpty()) {
      return "";
    }
    var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
    StringBuilder text = new StringBuilder();
    users.forEach(user -> describe(user, text));
    var _ = logIn(ROOT).authDisable(AuthDisableRequest.getDefaultInstance());
    return text.toString();
  }

  private void describe(String user, StringBuilder text) {
    AuthGrpc.AuthBlockingStub own = logIn(user);
    text.append("user ").append(user);
    for (String role :
        own.userGet(AuthUserGetRequest.newBuilder().setName(user).build()).getRolesList()) {
      text.append(", role ").append(role);
      for (Permission each :
          own.roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build()).getPermList()) {
        text.append(
            " %s [%s, %s)"
                .formatted(
                    each.getPermType(),
                    each.getKey().toStringUtf8(),
                    each.getRangeEnd().toStringUtf8().replace("\0", "end")));
      }
    }
    text.append('\n');
  }

  private AuthGrpc.AuthBlockingStub logIn(String user) {
    String token =
        auth.authenticate(
                AuthenticateRequest.newBuilder().setName(user).setPassword(password(user)).build())
            .getToken();
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return auth.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
  }
}
