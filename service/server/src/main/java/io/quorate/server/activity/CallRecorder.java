package io.quorate.server.activity;

import com.google.protobuf.MessageLite;
import io.quorate.api.activity.ActivityGrpc;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.ProclaimRequest;
import io.quorate.api.election.ResignRequest;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.api.session.CloseRequest;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.session.OpenRequest;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.ReadAgainRequest;
import io.quorate.grpc.ClientAddress;
import io.quorate.server.activity.FinishedRequest.Kind;
import io.quorate.server.admission.RequestKind;
import io.quorate.server.auth.AuthStore;
import io.quorate.server.auth.Caller;
import io.quorate.server.auth.Credentials;
import io.quorate.server.auth.Logins;
import io.quorate.server.metadata.CredentialsMetadata;
import io.quorate.server.metadata.KeyspaceSelector;
import io.quorate.server.rpc.ApiMethod;
import io.quorate.server.rpc.UnaryMethod;
import org.jspecify.annotations.Nullable;

/// Reports the unary calls of gRPC and of the JSON gateway to the [RequestActivity].
@SuppressWarnings("exports") // only the server uses it
public record CallRecorder(RequestActivity activity, AuthStore users, Logins logins) {

  /// @param isOfKeyspace whether the method concerns the keyspace that its call selects
  public ApiMethod around(ApiMethod method, boolean isOfKeyspace) {
    return method instanceof UnaryMethod<?, ?> unary
            && !ActivityGrpc.SERVICE_NAME.equals(method.method().getServiceName())
        ? recording(unary, isOfKeyspace)
        : method;
  }

  private <Q, A> UnaryMethod<Q, A> recording(UnaryMethod<Q, A> unary, boolean isOfKeyspace) {
    String fullName = unary.method().getFullMethodName();
    String name = fullName.substring(fullName.lastIndexOf('.') + 1);
    return new UnaryMethod<>(
        unary.method(),
        (request, reply) -> {
          Part part = firstPart(request);
          var call =
              new RecordedCall<>(
                  activity,
                  keyspace(part, isOfKeyspace),
                  name,
                  kind(request),
                  new Requester(ClientAddress.current(), user(CredentialsMetadata.current())),
                  RequestKeys.of(part == null ? request : part),
                  ((MessageLite) request).getSerializedSize(),
                  reply);
          unary.handler().accept(request, call);
        });
  }

  /// A transaction over several keyspaces counts in the first one.
  private static @Nullable Part firstPart(Object request) {
    return switch (request) {
      case CommitRequest commit when commit.getPartsCount() > 0 -> commit.getParts(0);
      case ReadAgainRequest read when read.getPartsCount() > 0 -> read.getParts(0);
      default -> null;
    };
  }

  private KeyspaceTraffic keyspace(@Nullable Part part, boolean isOfKeyspace) {
    if (part != null) {
      return activity.keyspace(part.getKeyspace());
    }
    return isOfKeyspace ? activity.keyspace(KeyspaceSelector.selected()) : activity.cluster();
  }

  private String user(Credentials credentials) {
    return credentials instanceof Credentials.None
        ? ""
        : logins.caller(credentials, users.latest().state()).map(Caller::user).orElse("");
  }

  /// The client of a stream, whose token may have expired since the stream began.
  Requester streamClient(String address, Credentials credentials) {
    return new Requester(
        address, logins.renewer(credentials, users.latest().state()).map(Caller::user).orElse(""));
  }

  private static Kind kind(Object request) {
    return switch (request) {
      case PutRequest _ -> Kind.WRITE;
      case RangeRequest _ -> Kind.READ;
      case TxnRequest txn -> RequestKind.isReadOnly(txn) ? Kind.READ : Kind.WRITE;
      case DeleteRangeRequest _,
          CompactionRequest _,
          LeaseGrantRequest _,
          LeaseRevokeRequest _,
          UnlockRequest _,
          ProclaimRequest _,
          ResignRequest _,
          OpenRequest _,
          ExecuteRequest _,
          CloseRequest _,
          CommitRequest _ ->
          Kind.WRITE;
      case LockRequest _, CampaignRequest _ -> Kind.WAIT;
      default -> Kind.READ;
    };
  }
}
