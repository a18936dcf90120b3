package io.quorate.server.service.etcd;

import io.grpc.Status;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.CampaignResponse;
import io.quorate.api.election.ElectionGrpc;
import io.quorate.api.election.LeaderKey;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.election.LeaderResponse;
import io.quorate.api.election.ProclaimRequest;
import io.quorate.api.election.ProclaimResponse;
import io.quorate.api.election.ResignRequest;
import io.quorate.api.election.ResignResponse;
import io.quorate.bytes.Bytes;
import io.quorate.server.base.rpc.Answers;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.base.rpc.QueueKeys;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.base.rpc.RequestKeys;
import io.quorate.server.base.rpc.RequestMapper;
import io.quorate.server.base.rpc.Requests;
import io.quorate.server.base.rpc.ResponseMapper;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.KeyspaceSelector;
import io.quorate.server.call.Reach;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.audit.WriteFields;
import io.quorate.server.call.guard.RequiredAccess;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.watch.WatchDispatcher;
import io.quorate.server.service.etcd.LockQueue.Place;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// etcd's `Election` service.
final class ElectionService {
  private static final Status NO_LEADER_GIVEN =
      Status.UNKNOWN.withDescription("\"leader\" field must be provided");
  private static final Status NOT_ELECTED = Status.UNKNOWN.withDescription("election: not leader");
  private static final Status NO_LEADER = Status.UNKNOWN.withDescription("election: no leader");

  private final Function<Keyspace, LockQueue> queues;
  private final Function<Keyspace, WatchDispatcher<byte[]>> changes;

  private ElectionService(
      Function<Keyspace, LockQueue> queues, Function<Keyspace, WatchDispatcher<byte[]>> changes) {
    this.queues = queues;
    this.changes = changes;
  }

  /// @param queues the queues of a keyspace
  /// @param changes the watchers of a keyspace
  static List<ApiMethod<?, ?>> methods(
      KeyspaceSelector selector,
      Function<Keyspace, LockQueue> queues,
      Function<Keyspace, WatchDispatcher<byte[]>> changes) {
    ElectionService service = new ElectionService(queues, changes);
    return List.of(
        new ApiMethod<>(
            ElectionGrpc.getCampaignMethod(),
            Reach.KEYSPACE,
            (campaign, keyspace) ->
                RequiredAccess.entering(campaign.getName(), campaign.getLease(), keyspace),
            (campaign, _) -> Effect.WAIT.on(RequestKeys.below(campaign.getName())),
            campaign -> LockQueue.repeat(campaign.getLease()),
            Audit.keys((campaign, keyspace, _) ->
                WriteFields.ofKey(campaign.getName(), campaign.getLease(), keyspace)),
            List.of("election/campaign"),
            selector.atReplica(service::campaign)),
        new ApiMethod<>(
            ElectionGrpc.getProclaimMethod(),
            Reach.KEYSPACE,
            (proclaim, keyspace) -> RequiredAccess.leading(proclaim.getLeader(), keyspace),
            (proclaim, _) -> Effect.ADD.on(RequestKeys.single(proclaim.getLeader().getKey())),
            _ -> Repeat.NEVER,
            Audit.keys((proclaim, keyspace, _) ->
                WriteFields.ofKey(proclaim.getLeader().getKey(), 0, keyspace)),
            List.of("election/proclaim"),
            selector.atReplica(service::proclaim)),
        new ApiMethod<>(
            ElectionGrpc.getLeaderMethod(),
            Reach.KEYSPACE,
            (leader, keyspace) -> RequiredAccess.readingQueue(leader.getName(), keyspace),
            (leader, _) -> Effect.READ.on(RequestKeys.below(leader.getName())),
            _ -> Repeat.ALWAYS,
            Audit.never(),
            List.of("election/leader"),
            selector.atReplica(service::leader)),
        new ApiMethod<>(
            ElectionGrpc.getResignMethod(),
            Reach.KEYSPACE,
            (resign, keyspace) -> RequiredAccess.leading(resign.getLeader(), keyspace),
            (resign, _) -> Effect.FREE.on(RequestKeys.single(resign.getLeader().getKey())),
            _ -> Repeat.NEVER,
            Audit.keys((resign, keyspace, _) ->
                WriteFields.ofKey(resign.getLeader().getKey(), 0, keyspace)),
            List.of("election/resign"),
            selector.atReplica(service::resign)),
        new ApiMethod<>(
            ElectionGrpc.getObserveMethod(),
            Reach.KEYSPACE,
            (leader, keyspace) -> RequiredAccess.readingQueue(leader.getName(), keyspace),
            (leader, _) -> Effect.READ.on(RequestKeys.below(leader.getName())),
            _ -> Repeat.ALWAYS,
            Audit.never(),
            List.of("election/observe"),
            Handler.lastingStream(
                ObserverPosition::new,
                call ->
                    selector.currentStream(
                        call, keyspace -> service.new Observer(keyspace, call)))));
  }

  private void campaign(Keyspace keyspace, CampaignRequest request, Reply<CampaignResponse> reply) {
    queues
        .apply(keyspace)
        .enter(
            RequestMapper.bytes(request.getName()),
            request.getLease(),
            RequestMapper.bytes(request.getValue()),
            reply,
            place ->
                reply.answer(
                    CampaignResponse.newBuilder()
                        .setHeader(keyspace.header(place.revision()))
                        .setLeader(
                            LeaderKey.newBuilder()
                                .setName(request.getName())
                                .setKey(ResponseMapper.bytes(place.key()))
                                .setRev(place.created())
                                .setLease(place.lease()))
                        .build()));
  }

  private static Place place(LeaderKey leader) {
    return new Place(
        RequestMapper.bytes(leader.getName()),
        RequestMapper.bytes(leader.getKey()),
        leader.getRev(),
        leader.getLease(),
        0);
  }

  private void proclaim(Keyspace keyspace, ProclaimRequest request, Reply<ProclaimResponse> reply) {
    if (!request.hasLeader()) {
      reply.fail(NO_LEADER_GIVEN);
      return;
    }
    queues
        .apply(keyspace)
        .update(
            place(request.getLeader()),
            RequestMapper.bytes(request.getValue()),
            reply,
            revision ->
                revision.ifPresentOrElse(
                    done ->
                        reply.answer(
                            ProclaimResponse.newBuilder().setHeader(keyspace.header(done)).build()),
                    () -> reply.fail(NOT_ELECTED)));
  }

  /// As in etcd, it also succeeds if the client does not lead any more.
  private void resign(Keyspace keyspace, ResignRequest request, Reply<ResignResponse> reply) {
    if (!request.hasLeader()) {
      reply.fail(NO_LEADER_GIVEN);
      return;
    }
    queues
        .apply(keyspace)
        .leave(
            place(request.getLeader()),
            reply,
            revision ->
                reply.answer(
                    ResignResponse.newBuilder()
                        .setHeader(keyspace.header(revision.orElse(keyspace.changes().revision())))
                        .build()));
  }

  private void leader(Keyspace keyspace, LeaderRequest request, Reply<LeaderResponse> reply) {
    queues
        .apply(keyspace)
        .first(
            RequestMapper.bytes(request.getName()),
            reply,
            found ->
                found
                    .key()
                    .ifPresentOrElse(
                        kv ->
                            reply.answer(
                                LeaderResponse.newBuilder()
                                    .setHeader(keyspace.header(found.revision()))
                                    .setKv(ResponseMapper.keyValue(kv))
                                    .build()),
                        () -> reply.fail(NO_LEADER)));
  }

  /// Streams the leaders of one election, each with every value that it proclaims. A client that
  /// reads slowly, or a quick change, may miss some of them, but never the last one.
  private final class Observer implements Requests<LeaderRequest>, OpenCall {
    private final Keyspace keyspace;
    private final Answers<LeaderResponse> client;
    private @Nullable Bytes name;
    private long reported;
    private boolean isWaiting;
    private boolean hasEnded;
    private Runnable cancelSignal = () -> {};

    Observer(Keyspace keyspace, Answers<LeaderResponse> client) {
      this.keyspace = keyspace;
      this.client = client;
    }

    @Override
    public synchronized void request(LeaderRequest request, Runnable next) {
      if (name == null) {
        name = RequestMapper.bytes(request.getName());
        look(name);
      }
    }

    /// Reports the leader, as soon as the client has read the previous ones.
    private void look(Bytes election) {
      synchronized (this) {
        isWaiting = !client.isReady();
        if (isWaiting) {
          return;
        }
      }
      queues.apply(keyspace).first(election, this, found -> report(election, found));
    }

    private synchronized void report(Bytes election, LockQueue.Found found) {
      if (hasEnded) {
        return;
      }
      client.attachment().establish(keyspace.entry().group());
      found
          .key()
          .filter(kv -> kv.modRevision() != reported)
          .ifPresent(kv -> {
            reported = kv.modRevision();
            client.send(
                LeaderResponse.newBuilder()
                    .setHeader(keyspace.header(found.revision()))
                    .setKv(ResponseMapper.keyValue(kv))
                    .build());
          });
      QueueKeys keys = QueueKeys.of(election);
      cancelSignal =
          ChangeSignal.await(
              changes.apply(keyspace),
              ChangeSignal.changeOf(keys.prefix(), keys.end(), found.revision() + 1),
              () -> look(election),
              reason -> fail(Status.UNAVAILABLE.withDescription(reason)));
    }

    @Override
    public void ready() {
      Bytes election;
      synchronized (this) {
        election = isWaiting ? name : null;
        isWaiting = false;
      }
      if (election != null) {
        look(election);
      }
    }

    @Override
    public void end() {}

    @Override
    public synchronized void cancel() {
      hasEnded = true;
      cancelSignal.run();
    }

    @Override
    public synchronized void fail(Status status) {
      if (!hasEnded) {
        hasEnded = true;
        client.fail(status);
      }
    }
  }
}
