package io.quorate.server.call.forward;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.LockResponse;
import io.quorate.bytes.Backoff;
import io.quorate.bytes.Bytes;
import io.quorate.server.base.rpc.Attachment;
import io.quorate.server.base.rpc.Checkpoint;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.QueueKeys;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.base.rpc.RequestMapper;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.CallHead;
import io.quorate.server.call.Effect;
import io.quorate.server.call.KeyspaceSelector;
import io.quorate.server.call.Reach;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.Step;
import io.quorate.server.call.UnaryCall;
import io.quorate.server.call.auth.Access;
import io.quorate.server.call.auth.Credentials;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.List;

/// Deletes the key of a waiting call that has ended without the lock. Its replica usually does that
/// first, but may have crashed or moved. The key would then block the queue until its lease ends.
///
/// The deletion is a method, so that it is forwarded like any write. It needs no user, and no port
/// offers it. Its request has the name of the queue, and its checkpoint the rest.
final class OrphanedPlaces {
  private static final MethodDescriptor<LockRequest, LockResponse> LEAVE =
      LockGrpc.getLockMethod().toBuilder().setFullMethodName("quorate.internal.Lock/Leave").build();

  private static final Backoff BACKOFF = Backoff.constant(Duration.ofSeconds(1));

  private final ForwardingParts parts;
  private final DetachedCalls detached;
  private final ApiMethod<LockRequest, LockResponse> method;

  OrphanedPlaces(ForwardingParts parts, DetachedCalls detached, KeyspaceSelector selector) {
    this.parts = parts;
    this.detached = detached;
    this.method =
        new ApiMethod<>(
            LEAVE,
            Reach.KEYSPACE,
            (_, _) -> Access.General.ANYBODY,
            (_, _) -> Effect.FREE.work(),
            _ -> Repeat.ALWAYS,
            Audit.never(),
            List.of(),
            selector.atReplica(OrphanedPlaces::deleteUnlessWritten));
  }

  ApiMethod<?, ?> method() {
    return method;
  }

  private static void deleteUnlessWritten(
      Keyspace keyspace, LockRequest queue, UnaryCall<LockRequest, LockResponse> call) {
    Checkpoint place = call.attachment().start();
    Bytes key = QueueKeys.of(RequestMapper.bytes(queue.getName())).key(place.lease());
    keyspace
        .requests()
        .write(
            QueueKeys.deletionUnlessWritten(key, place.keyRevision()),
            call,
            _ -> call.answer(LockResponse.getDefaultInstance()));
  }

  /// Tries until a replica has done it, the keyspace is dropped, or this member stops.
  ///
  /// @param steps from the routing on
  void leave(UnaryCall<?, ?> waiter, Checkpoint place, List<Step> steps) {
    ByteString name =
        waiter.request() instanceof CampaignRequest campaign
            ? campaign.getName()
            : ((LockRequest) waiter.request()).getName();
    CallHead head =
        CallHead.internal(parts.identities().of(new Credentials.None()), waiter.keyspace());
    new Deletion(head, LockRequest.newBuilder().setName(name).build(), place, steps).begin();
  }

  private final class Deletion implements Reply<LockResponse> {
    private final CallHead head;
    private final LockRequest queue;
    private final Checkpoint place;
    private final List<Step> steps;

    Deletion(CallHead head, LockRequest queue, Checkpoint place, List<Step> steps) {
      this.head = head;
      this.queue = queue;
      this.place = place;
      this.steps = steps;
    }

    void begin() {
      if (!detached.isStopped()) {
        new UnaryCall<>(method, head, queue, this)
            .begin(
                steps, new Attachment(Attachment.Origin.THIS_MEMBER, place, Bytes.EMPTY, _ -> {}));
      }
    }

    @Override
    public void answer(LockResponse response) {}

    @Override
    public void fail(Status status) {
      boolean mayPass = status.getCode() == Status.Code.UNAVAILABLE || Errors.isLackOfRoom(status);
      if (mayPass && !parts.routes().catalogue().hasDropped(place.group())) {
        Scheduler scheduler = parts.scheduler();
        parts
            .calls()
            .execute(() -> scheduler.schedule(BACKOFF.pause(scheduler::random), this::begin));
      }
    }
  }
}
