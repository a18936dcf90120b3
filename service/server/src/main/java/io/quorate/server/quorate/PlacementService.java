package io.quorate.server.quorate;

import io.quorate.api.keyspace.ConfigurePlacementRequest;
import io.quorate.api.keyspace.ConfigurePlacementResponse;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.keyspace.PlacementPolicy;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.PlacementCommand;
import io.quorate.server.cluster.PlacementSettings;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import io.quorate.server.rpc.Reply;
import io.quorate.server.rpc.UnaryMethod;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The calls of Quorate's `Keyspaces` service that show and configure the placement of replicas.
public final class PlacementService {
  private static final int CONCURRENT_MOVES_MAX = 100;

  private final HostedKeyspaces keyspaces;
  private final ClusterState state;

  public PlacementService(HostedKeyspaces keyspaces, ClusterState state) {
    this.keyspaces = keyspaces;
    this.state = state;
  }

  public List<UnaryMethod<?, ?>> methods() {
    return List.of(new UnaryMethod<>(KeyspacesGrpc.getConfigurePlacementMethod(), this::configure));
  }

  private void configure(
      ConfigurePlacementRequest request, Reply<ConfigurePlacementResponse> reply) {
    PlacementPolicy policy = request.getPolicy();
    SettingChecks checks = new SettingChecks(keyspaces, state);
    PlacementCommand.Configure change =
        new PlacementCommand.Configure(
            given(policy.hasDefaultReplicas(), policy.getDefaultReplicas()).map(checks::replicas),
            given(policy.hasPaused(), policy.getPaused()),
            given(policy.hasReplaceAfterMillis(), policy.getReplaceAfterMillis())
                .map(millis -> checks.duration("the time until replicas are replaced", millis)),
            given(policy.hasConcurrentMoves(), policy.getConcurrentMoves())
                .map(moves ->
                    (int)
                        checks.inRange(
                            "the number of concurrent moves", moves, 1, CONCURRENT_MOVES_MAX)));
    Consumer<PlacementSettings> answer =
        settings ->
            reply.answer(
                ConfigurePlacementResponse.newBuilder().setPolicy(message(settings)).build());
    checks.ifAllowed(
        reply,
        () ->
            keyspaces
                .changes()
                .configure(change, outcome -> reply.continueChange(outcome, answer)));
  }

  private static <T> Optional<T> given(boolean isPresent, T value) {
    return isPresent ? Optional.of(value) : Optional.empty();
  }

  private static PlacementPolicy message(PlacementSettings settings) {
    return PlacementPolicy.newBuilder()
        .setDefaultReplicas(settings.defaultReplicas())
        .setPaused(settings.paused())
        .setReplaceAfterMillis(settings.replaceAfter().toMillis())
        .setConcurrentMoves(settings.concurrentMoves())
        .build();
  }
}
