package io.quorate.server.recovery.restore;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.api.etcd.AlarmMember;
import io.quorate.api.etcd.AlarmRequest;
import io.quorate.api.etcd.AlarmType;
import io.quorate.api.etcd.AuthDisableRequest;
import io.quorate.api.etcd.AuthEnableRequest;
import io.quorate.api.etcd.AuthRoleAddRequest;
import io.quorate.api.etcd.AuthRoleDeleteRequest;
import io.quorate.api.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.api.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserChangePasswordRequest;
import io.quorate.api.etcd.AuthUserDeleteRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.api.etcd.AuthUserRevokeRoleRequest;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.backup.EtcdLog;
import io.quorate.backup.LoggedRequest;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.kv.Command;
import io.quorate.kv.state.KvStore;
import io.quorate.server.base.rpc.RequestMapper;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Work;
import io.quorate.server.call.auth.Access;
import io.quorate.server.call.auth.Authorization;
import io.quorate.server.call.auth.UserRights;
import io.quorate.server.call.guard.RequiredAccess;
import io.quorate.server.cluster.AuthCommand;
import io.quorate.server.cluster.AuthState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.user.KeyRange;
import io.quorate.server.keyspace.request.ReadOptions;
import io.quorate.server.service.etcd.AuthService;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.StreamSupport;
import java.util.zip.CRC32C;

/// Executes the requests in the log of an etcd server, with the result that they had there. etcd
/// logs a request before it checks users and alarms, so the log also has requests that it refused.
public final class LogReplay implements LaterChanges {
  /// That of etcd.
  private static final int BCRYPT_COST = 10;

  private final EtcdLog log;
  private final Set<AlarmMember> alarms;

  /// @param alarms those of the server before these requests
  public LogReplay(EtcdLog log, List<AlarmMember> alarms) {
    this.log = log;
    this.alarms = new HashSet<>(alarms);
  }

  @Override
  public AuthState addTo(KvStore store, AuthState users, CRC32C checksum) throws IOException {
    Authorization[] authorization = {new Authorization(users)};
    log.forEach(request -> {
      checksum.update(request.message().toByteArray());
      if (isAllowed(request, authorization[0], store) && !isRefusedByAlarm(request.message())) {
        AuthState before = authorization[0].state();
        AuthState after = execute(request, store, before);
        if (!after.equals(before)) {
          authorization[0] = new Authorization(after);
        }
      }
    });
    return authorization[0].state();
  }

  /// Returns the users after the request.
  private AuthState execute(LoggedRequest request, KvStore store, AuthState users) {
    if (request.message() instanceof AlarmRequest alarm) {
      change(alarm);
      return users;
    }
    Optional<Command> command = command(request.message());
    if (command.isPresent()) {
      var _ = store.apply(command.get());
      var _ = store.continueCompaction();
      return users;
    }
    return change(request)
        .filter(change -> users.refusal(change).isEmpty())
        .map(users::after)
        .orElse(users);
  }

  private static Optional<Command> command(MessageLite message) {
    return switch (message) {
      case PutRequest put -> Optional.of(RequestMapper.put(put));
      case DeleteRangeRequest delete -> Optional.of(RequestMapper.deleteRange(delete));
      case TxnRequest txn -> Optional.of(RequestMapper.txn(txn));
      case CompactionRequest compaction -> Optional.of(RequestMapper.compact(compaction));
      case LeaseGrantRequest grant ->
          Optional.of(new Command.GrantLease(grant.getID(), Math.max(1, grant.getTTL())));
      case LeaseRevokeRequest revoke -> Optional.of(new Command.RevokeLease(revoke.getID()));
      default -> Optional.empty();
    };
  }

  // ---- alarms

  private void change(AlarmRequest request) {
    AlarmMember alarm =
        AlarmMember.newBuilder()
            .setMemberID(request.getMemberID())
            .setAlarm(request.getAlarm())
            .build();
    switch (request.getAction()) {
      case ACTIVATE -> alarms.add(alarm);
      case DEACTIVATE -> alarms.remove(alarm);
      case GET, UNRECOGNIZED -> {}
    }
  }

  private boolean isRefusedByAlarm(MessageLite request) {
    Effect effect =
        switch (request) {
          case PutRequest _, LeaseGrantRequest _ -> Effect.ADD;
          case DeleteRangeRequest _, CompactionRequest _, LeaseRevokeRequest _ -> Effect.FREE;
          case TxnRequest txn -> Work.ofTxn(txn, ReadOptions.NONE).effect();
          default -> Effect.ADMINISTER;
        };
    return (effect.changesKeys() && has(AlarmType.CORRUPT))
        || (effect.needsRoom() && has(AlarmType.NOSPACE));
  }

  private boolean has(AlarmType type) {
    return alarms.stream().anyMatch(alarm -> alarm.getAlarm() == type);
  }

  // ---- users

  private static boolean isAllowed(
      LoggedRequest request, Authorization authorization, KvStore store) {
    UserRights rights = authorization.rights(request.user());
    return !authorization.state().enabled()
        || switch (access(request.message())) {
          case Access.General.ROOT -> rights.isRoot();
          case Access.Keys keys ->
              request.authRevision() >= authorization.state().revision()
                  && keys.read().stream().allMatch(rights::mayRead)
                  && keys.written().stream().allMatch(rights::mayWrite)
                  && keys.attached().stream()
                      .map(each -> store.keysOf(each.lease().orElseThrow()))
                      .flatMap(attached -> StreamSupport.stream(attached.spliterator(), false))
                      .map(key -> KeyRange.oneKey(KeyspaceEntry.DEFAULT, key))
                      .allMatch(rights::mayWrite);
          default -> true;
        };
  }

  /// Compactions and alarms were checked before they were logged.
  private static Access access(MessageLite message) {
    return switch (message) {
      case PutRequest put -> RequiredAccess.put(put, KeyspaceEntry.DEFAULT);
      case DeleteRangeRequest delete -> RequiredAccess.delete(delete, KeyspaceEntry.DEFAULT);
      case TxnRequest txn -> RequiredAccess.txn(txn, KeyspaceEntry.DEFAULT);
      case LeaseRevokeRequest revoke -> RequiredAccess.revoke(revoke, KeyspaceEntry.DEFAULT);
      case LeaseGrantRequest _, CompactionRequest _, AlarmRequest _ -> Access.General.ANYBODY;
      default -> Access.General.ROOT;
    };
  }

  /// Empty for a request that etcd refuses as invalid.
  private static Optional<AuthCommand> change(LoggedRequest request) {
    return switch (request.message()) {
      case AuthEnableRequest _ -> Optional.of(AuthCommand.Enable.create());
      case AuthDisableRequest _ -> Optional.of(new AuthCommand.Disable());
      case AuthUserAddRequest add when add.getName().isEmpty() -> Optional.empty();
      case AuthUserAddRequest add ->
          Optional.of(
              new AuthCommand.AddUser(
                  add.getName(),
                  add.getOptions().getNoPassword()
                      ? Optional.empty()
                      : Optional.of(hash(request, add.getPassword(), add.getHashedPassword()))));
      case AuthUserDeleteRequest delete ->
          Optional.of(new AuthCommand.DeleteUser(delete.getName()));
      case AuthUserChangePasswordRequest change ->
          Optional.of(
              new AuthCommand.ChangePassword(
                  change.getName(),
                  hash(request, change.getPassword(), change.getHashedPassword())));
      case AuthUserGrantRoleRequest grant ->
          Optional.of(new AuthCommand.GrantRole(grant.getUser(), grant.getRole()));
      case AuthUserRevokeRoleRequest revoke ->
          Optional.of(new AuthCommand.RevokeRole(revoke.getName(), revoke.getRole()));
      case AuthRoleAddRequest add when add.getName().isEmpty() -> Optional.empty();
      case AuthRoleAddRequest add -> Optional.of(new AuthCommand.AddRole(add.getName()));
      case AuthRoleDeleteRequest delete ->
          Optional.of(new AuthCommand.DeleteRole(delete.getRole()));
      case AuthRoleGrantPermissionRequest grant -> {
        KeyRange range = range(grant.getPerm().getKey(), grant.getPerm().getRangeEnd());
        yield AuthService.permission(grant.getPerm().getPermType())
            .filter(_ -> range.isPermissible())
            .map(permission -> new AuthCommand.GrantPermission(grant.getName(), permission, range));
      }
      case AuthRoleRevokePermissionRequest revoke ->
          Optional.of(
              new AuthCommand.RevokePermission(
                  revoke.getRole(), range(revoke.getKey(), revoke.getRangeEnd())));
      default -> throw new IllegalArgumentException("unknown: " + request.message().getClass());
    };
  }

  private static KeyRange range(ByteString key, ByteString end) {
    return new KeyRange(KeyspaceEntry.DEFAULT, RequestMapper.bytes(key), RequestMapper.bytes(end));
  }

  /// From etcd 3.5 on, the log has hashes. For an earlier password, each member of a new cluster
  /// has to compute the same hash. So its salt is not random, but differs for each request.
  private static String hash(LoggedRequest request, String password, String hashed) {
    if (password.isEmpty() && !hashed.isEmpty()) {
      return new String(Base64.getDecoder().decode(hashed), StandardCharsets.ISO_8859_1);
    }
    Bytes salt = new Encoder().u64(request.id()).u64(~request.id()).toBytes();
    byte[] hash =
        BCrypt.with(LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A))
            .hash(BCRYPT_COST, salt.toArray(), password.getBytes(StandardCharsets.UTF_8));
    return new String(hash, StandardCharsets.US_ASCII);
  }
}
