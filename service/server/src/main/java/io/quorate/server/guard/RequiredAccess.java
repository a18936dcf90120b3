package io.quorate.server.guard;

import com.google.protobuf.ByteString;
import io.quorate.api.activity.ActivityRequest;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.LeaderKey;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.election.ProclaimRequest;
import io.quorate.api.election.ResignRequest;
import io.quorate.api.etcd.AlarmRequest;
import io.quorate.api.etcd.AlarmRequest.AlarmAction;
import io.quorate.api.etcd.AuthDisableRequest;
import io.quorate.api.etcd.AuthEnableRequest;
import io.quorate.api.etcd.AuthRoleAddRequest;
import io.quorate.api.etcd.AuthRoleDeleteRequest;
import io.quorate.api.etcd.AuthRoleGetRequest;
import io.quorate.api.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.api.etcd.AuthRoleListRequest;
import io.quorate.api.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.api.etcd.AuthStatusRequest;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserChangePasswordRequest;
import io.quorate.api.etcd.AuthUserDeleteRequest;
import io.quorate.api.etcd.AuthUserGetRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.api.etcd.AuthUserListRequest;
import io.quorate.api.etcd.AuthUserRevokeRoleRequest;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.Compare;
import io.quorate.api.etcd.DefragmentRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.DowngradeRequest;
import io.quorate.api.etcd.HashKVRequest;
import io.quorate.api.etcd.HashRequest;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseKeepAliveRequest;
import io.quorate.api.etcd.LeaseLeasesRequest;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.LeaseTimeToLiveRequest;
import io.quorate.api.etcd.MemberAddRequest;
import io.quorate.api.etcd.MemberListRequest;
import io.quorate.api.etcd.MemberPromoteRequest;
import io.quorate.api.etcd.MemberRemoveRequest;
import io.quorate.api.etcd.MemberUpdateRequest;
import io.quorate.api.etcd.MoveLeaderRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.SnapshotRequest;
import io.quorate.api.etcd.StatusRequest;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.keyspace.BeginRestoreRequest;
import io.quorate.api.keyspace.BindUserRequest;
import io.quorate.api.keyspace.ConfigurePlacementRequest;
import io.quorate.api.keyspace.ContinueRestoreRequest;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.DropKeyspaceRequest;
import io.quorate.api.keyspace.ForceRemovalRequest;
import io.quorate.api.keyspace.ListBindingsRequest;
import io.quorate.api.keyspace.ListKeyspacesRequest;
import io.quorate.api.keyspace.PlacementRequest;
import io.quorate.api.keyspace.UpdateKeyspaceRequest;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.api.observation.WatchObservationsRequest;
import io.quorate.api.replica.DescribeRequest;
import io.quorate.api.session.CloseRequest;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.session.OpenRequest;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.ListRequest;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.ReadAgainRequest;
import io.quorate.api.transaction.ResolveRequest;
import io.quorate.api.usage.UsageRequest;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.runtime.Consistency;
import io.quorate.server.auth.Access;
import io.quorate.server.auth.Access.AttachedKeys;
import io.quorate.server.auth.Access.General;
import io.quorate.server.auth.KeyRange;
import io.quorate.server.auth.Permission;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.request.ReadOptions;
import io.quorate.server.rpc.QueueKeys;
import io.quorate.server.rpc.RequestMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/// The access that each type of request needs while users are enabled. The rules are those of etcd.
///
/// A type that is missing here is refused, so a new method cannot be forgotten.
public final class RequiredAccess {
  /// As in etcd, watchers without a key begin at the lowest one.
  private static final Bytes LOWEST_KEY = Bytes.wrap(new byte[1]);

  private final String keyspace;
  private final List<KeyRange> read = new ArrayList<>(2);
  private final List<KeyRange> written = new ArrayList<>(2);
  private final List<AttachedKeys> attached = new ArrayList<>(0);

  private RequiredAccess(String keyspace) {
    this.keyspace = keyspace;
  }

  /// @param keyspace the one that the call has selected
  public static Access of(Object request, String keyspace) {
    return switch (request) {
      case PutRequest put -> keys(keyspace, needed -> needed.add(put));
      case RangeRequest range ->
          keys(keyspace, needed -> needed.read(range.getKey(), range.getRangeEnd()));
      case DeleteRangeRequest delete -> keys(keyspace, needed -> needed.add(delete));
      case UsageRequest usage -> keys(keyspace, needed -> needed.readPrefix(usage.getPrefix()));
      case TxnRequest txn -> keys(keyspace, needed -> needed.add(txn));
      case WatchRequest watch when watch.hasCreateRequest() ->
          keys(keyspace, needed -> needed.add(watch.getCreateRequest()));
      // The leases there are the sessions of ZooKeeper's clients.
      case LeaseGrantRequest _, LeaseKeepAliveRequest _, LeaseRevokeRequest _
          when keyspace.equals(Keyspaces.OF_TREES) ->
          keys(keyspace, RequiredAccess::writeAll);
      case LeaseKeepAliveRequest renewal -> renewal(keyspace, renewal.getID());
      case LeaseRevokeRequest revoke ->
          keys(keyspace, needed -> needed.writeAttachedTo(revoke.getID()));
      case LeaseTimeToLiveRequest question when question.getKeys() ->
          keys(keyspace, needed -> needed.readAttachedTo(OptionalLong.of(question.getID())));
      case LeaseLeasesRequest _ ->
          keys(keyspace, needed -> needed.readAttachedTo(OptionalLong.empty()));
      case LockRequest lock ->
          keys(keyspace, needed -> needed.addQueue(lock.getName(), lock.getLease()));
      case UnlockRequest unlock ->
          keys(keyspace, needed -> needed.write(unlock.getKey(), ByteString.EMPTY));
      case CampaignRequest campaign ->
          keys(keyspace, needed -> needed.addQueue(campaign.getName(), campaign.getLease()));
      case ProclaimRequest proclaim -> keys(keyspace, needed -> needed.add(proclaim.getLeader()));
      case ResignRequest resign -> keys(keyspace, needed -> needed.add(resign.getLeader()));
      case LeaderRequest leader ->
          keys(keyspace, needed -> needed.read.add(needed.queue(leader.getName())));
      case ExecuteRequest execute -> keys(keyspace, needed -> needed.add(execute.getCommand()));
      case CommitRequest commit -> keys(keyspace, needed -> needed.addParts(commit.getPartsList()));
      case ReadAgainRequest again ->
          keys(keyspace, needed -> needed.addParts(again.getPartsList()));
      case AuthenticateRequest _, AuthStatusRequest _, WatchRequest _ -> General.ANYBODY;
      case AuthUserGetRequest get -> new Access.TheUser(get.getName());
      case AuthRoleGetRequest get -> new Access.UserWithRole(get.getRole());
      case AlarmRequest alarm when alarm.getAction() == AlarmAction.GET -> General.ANY_USER;
      case StatusRequest _,
          MemberListRequest _,
          LeaseGrantRequest _,
          LeaseTimeToLiveRequest _,
          OpenRequest _,
          CloseRequest _,
          ListKeyspacesRequest _,
          PlacementRequest _,
          DescribeRequest _ ->
          General.ANY_USER;
      case CompactionRequest _ when !keyspace.equals(Keyspaces.DEFAULT) ->
          keys(keyspace, RequiredAccess::writeAll);
      case AlarmRequest _, DefragmentRequest _, HashRequest _, HashKVRequest _, SnapshotRequest _ ->
          General.TENANT;
      case ActivityRequest _ -> General.TENANT;
      case AuthEnableRequest _,
          AuthDisableRequest _,
          AuthUserAddRequest _,
          AuthUserListRequest _,
          AuthUserDeleteRequest _,
          AuthUserChangePasswordRequest _,
          AuthUserGrantRoleRequest _,
          AuthUserRevokeRoleRequest _,
          AuthRoleAddRequest _,
          AuthRoleListRequest _,
          AuthRoleDeleteRequest _,
          AuthRoleGrantPermissionRequest _,
          AuthRoleRevokePermissionRequest _,
          MemberAddRequest _,
          MemberRemoveRequest _,
          MemberUpdateRequest _,
          MemberPromoteRequest _,
          CompactionRequest _,
          DowngradeRequest _,
          MoveLeaderRequest _,
          BindUserRequest _,
          ListBindingsRequest _,
          CreateKeyspaceRequest _,
          UpdateKeyspaceRequest _,
          DropKeyspaceRequest _,
          BeginRestoreRequest _,
          ContinueRestoreRequest _,
          ConfigurePlacementRequest _,
          ForceRemovalRequest _,
          ListRequest _,
          ResolveRequest _,
          WatchObservationsRequest _ ->
          General.ROOT;
      default -> General.NOBODY;
    };
  }

  /// Whether the user also needs a permission for some key of the keyspace. These requests may name
  /// no key, but use the keyspace's leases, sessions or log. The default keyspace has etcd's rules.
  static boolean needsAnyPermission(Object request, String keyspace) {
    return !keyspace.equals(Keyspaces.DEFAULT)
        && switch (request) {
          case LeaseGrantRequest _,
              LeaseRevokeRequest _,
              LeaseKeepAliveRequest _,
              LeaseTimeToLiveRequest _,
              LeaseLeasesRequest _,
              OpenRequest _,
              ExecuteRequest _,
              TxnRequest _ ->
              true;
          default -> false;
        };
  }

  /// Whether the server may decide with the users that it knows, although they may be outdated. It
  /// answers these requests from its own state, also without a leader.
  static boolean acceptsOldUsers(Object request) {
    return switch (request) {
      case RangeRequest range -> ReadOptions.current().isLocal(range.getSerializable());
      case TxnRequest txn -> acceptsOldUsers(RequestMapper.txn(txn));
      case MemberListRequest list -> !list.getLinearizable();
      case AlarmRequest alarm -> alarm.getAction() == AlarmAction.GET;
      case WatchRequest watch -> !watch.hasCreateRequest();
      case StatusRequest _, DescribeRequest _, PlacementRequest _, HashRequest _, HashKVRequest _ ->
          true;
      default -> false;
    };
  }

  /// Whether the server decides with the users that it knows if there is no leader. Backups, events
  /// and watchers must be possible then, but show too much to rely on old users while there is one.
  static boolean worksWithoutLeader(Object request) {
    return request instanceof SnapshotRequest
        || request instanceof ActivityRequest
        || request instanceof UsageRequest
        || isLasting(request)
        || acceptsOldUsers(request);
  }

  /// Whether the client gets changes for as long as it wants, also such that come later.
  static boolean isLasting(Object request) {
    return request instanceof WatchObservationsRequest
        || (request instanceof WatchRequest watch && watch.hasCreateRequest());
  }

  private static boolean acceptsOldUsers(Command.Txn txn) {
    return txn.isReadOnly() && ReadOptions.current().isLocal(txn.isSerializable());
  }

  private static Access keys(String keyspace, Consumer<RequiredAccess> request) {
    RequiredAccess needed = new RequiredAccess(keyspace);
    request.accept(needed);
    return new Access.Keys(needed.read, needed.written, needed.attached);
  }

  private KeyRange range(ByteString key, ByteString end) {
    return new KeyRange(keyspace, RequestMapper.bytes(key), RequestMapper.bytes(end));
  }

  private void read(ByteString key, ByteString end) {
    read.add(range(key, end));
  }

  private void readPrefix(ByteString prefix) {
    var keys = io.quorate.client.KeyRange.prefix(RequestMapper.bytes(prefix));
    read.add(new KeyRange(keyspace, keys.first(), keys.end()));
  }

  private void write(ByteString key, ByteString end) {
    written.add(range(key, end));
  }

  private void writeAll() {
    written.add(new KeyRange(keyspace, LOWEST_KEY, LOWEST_KEY));
  }

  private void readAttachedTo(OptionalLong lease) {
    attached.add(new AttachedKeys(keyspace, lease, Permission.READ, Consistency.LINEARIZABLE));
  }

  /// A client that attaches a key to a lease can end the lease, and so delete all of its keys.
  private void writeAttachedTo(long lease) {
    if (lease != 0) {
      attached.add(
          new AttachedKeys(
              keyspace, OptionalLong.of(lease), Permission.WRITE, Consistency.LINEARIZABLE));
    }
  }

  private void add(PutRequest put) {
    write(put.getKey(), ByteString.EMPTY);
    writeAttachedTo(put.getLease());
    if (put.getPrevKv()) {
      read(put.getKey(), ByteString.EMPTY);
    }
  }

  private void add(DeleteRangeRequest delete) {
    write(delete.getKey(), delete.getRangeEnd());
    if (delete.getPrevKv()) {
      read(delete.getKey(), delete.getRangeEnd());
    }
  }

  private void add(TxnRequest txn) {
    for (Compare compare : txn.getCompareList()) {
      read(compare.getKey(), compare.getRangeEnd());
    }
    txn.getSuccessList().forEach(this::add);
    txn.getFailureList().forEach(this::add);
  }

  private void add(RequestOp operation) {
    switch (operation.getRequestCase()) {
      case REQUEST_RANGE ->
          read(operation.getRequestRange().getKey(), operation.getRequestRange().getRangeEnd());
      case REQUEST_PUT -> add(operation.getRequestPut());
      case REQUEST_DELETE_RANGE -> add(operation.getRequestDeleteRange());
      case REQUEST_TXN -> add(operation.getRequestTxn());
      case REQUEST_NOT_SET -> {}
    }
  }

  private void add(WatchCreateRequest create) {
    Bytes key = create.getKey().isEmpty() ? LOWEST_KEY : RequestMapper.bytes(create.getKey());
    read.add(new KeyRange(keyspace, key, RequestMapper.bytes(create.getRangeEnd())));
  }

  /// Renewals are frequent and change no key. So the keys that this member knows suffice.
  private static Access renewal(String keyspace, long lease) {
    return new Access.Renewal(
        new AttachedKeys(
            keyspace, OptionalLong.of(lease), Permission.WRITE, Consistency.SERIALIZABLE));
  }

  // ---- locks and elections

  private KeyRange queue(ByteString name) {
    QueueKeys keys = QueueKeys.of(RequestMapper.bytes(name));
    return new KeyRange(keyspace, keys.prefix(), keys.end());
  }

  private void addQueue(ByteString name, long lease) {
    KeyRange queue = queue(name);
    read.add(queue);
    written.add(queue);
    writeAttachedTo(lease);
  }

  private void add(LeaderKey leader) {
    read(leader.getKey(), ByteString.EMPTY);
    write(leader.getKey(), ByteString.EMPTY);
    writeAttachedTo(leader.getLease());
  }

  // ---- transactions

  private void addParts(List<Part> parts) {
    for (Part part : parts) {
      RequiredAccess access = new RequiredAccess(part.getKeyspace());
      part.getSeenList().forEach(seen -> access.read(seen.getKey(), seen.getRangeEnd()));
      part.getWritesList().forEach(access::add);
      read.addAll(access.read);
      written.addAll(access.written);
      attached.addAll(access.attached);
    }
  }
}
