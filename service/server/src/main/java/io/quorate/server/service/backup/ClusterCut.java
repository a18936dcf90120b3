package io.quorate.server.service.backup;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.protocol.NodeId;
import io.quorate.server.call.KeyspaceSelector;
import io.quorate.server.call.auth.AuthStore;
import io.quorate.server.cluster.AuthState;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The states of all keyspaces, such that each transaction is in all of them or in none.
///
/// Each keyspace is read linearizably, at a moment without locks. After the last of these reads,
/// each is asked whether it has prepared a transaction since. Suppose that a transaction is in one
/// state and missing in another. It was decided before the first of them was read, so the other
/// keyspace had prepared it before it is asked, and after its own state, which had no locks. So the
/// answer shows it, and everything is read again.
///
/// New transactions wait meanwhile, so that a second attempt usually succeeds. Other writes go on.
final class ClusterCut implements AutoCloseable {
  private static final int ATTEMPTS_MAX = 20;

  /// @param source the member whose replica is read
  record Part(KeyspaceEntry entry, NodeId source, CutPart keys) {}

  private record FailedReplica(long group, NodeId member) {}

  private final CutParts replicas;
  private final ClusterState state;
  private final ClusterSelection selection;
  private final AuthStore auth;
  private final KeyspaceBackup.Client client;
  private final Set<FailedReplica> failed = new HashSet<>();
  private final List<Part> parts = new ArrayList<>();
  private AuthState users;

  ClusterCut(
      CutParts replicas,
      ClusterState state,
      ClusterSelection selection,
      AuthStore auth,
      KeyspaceBackup.Client client) {
    this.replicas = replicas;
    this.state = state;
    this.selection = selection;
    this.auth = auth;
    this.client = client;
    this.users = auth.latest().state();
  }

  /// The default keyspace first.
  List<Part> parts() {
    return parts;
  }

  AuthState users() {
    return users;
  }

  /// Takes a cut, in place of an earlier one.
  ///
  /// @throws io.grpc.StatusRuntimeException if a group has no leader, or the client has gone
  void take() {
    close();
    replicas.refresh();
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      if (!hasAllKeyspaces()) {
        openParts();
      }
      if (attempt()) {
        parts.forEach(part -> part.keys.admitTransactions());
        return;
      }
    }
    throw Status.ABORTED
        .withDescription(
            "quorate: transactions, keyspaces or users have changed during each attempt to make a backup; try again")
        .asRuntimeException();
  }

  private List<KeyspaceEntry> entries() {
    return state.catalogue().entries().stream()
        .filter(entry -> entry.isDefault() || !selection.excluded().contains(entry.name()))
        .toList();
  }

  private boolean hasAllKeyspaces() {
    return entries().stream()
        .map(KeyspaceEntry::group)
        .toList()
        .equals(parts.stream().map(part -> part.entry.group()).toList());
  }

  private void openParts() {
    close();
    for (KeyspaceEntry entry : entries()) {
      if (entry.isRestoring()) {
        Status closed = KeyspaceSelector.restoring(entry.name());
        throw entry.isDefault() ? closed.asRuntimeException() : cannotSave(entry, closed);
      }
      NodeId source =
          untriedSource(entry).orElseGet(() -> replicas.sources(entry.name()).getFirst());
      parts.add(new Part(entry, source, replicas.open(entry, source, client)));
    }
  }

  private Optional<NodeId> untriedSource(KeyspaceEntry entry) {
    return replicas.sources(entry.name()).stream()
        .filter(member -> !failed.contains(new FailedReplica(entry.group(), member)))
        .findFirst();
  }

  /// After a failure: notes the replicas that have failed or moved away. Returns whether there are
  /// new ones, and each has an alternative, so that another cut may succeed.
  boolean avoidFailedReplicas() {
    boolean hasNewFailure = false;
    for (Part part : parts) {
      if ((part.keys instanceof RemotePart remote && remote.hasFailed())
          || !replicas.sources(part.entry.name()).contains(part.source)) {
        hasNewFailure |= failed.add(new FailedReplica(part.entry.group(), part.source));
        if (untriedSource(part.entry).isEmpty()) {
          return false;
        }
      }
    }
    return hasNewFailure;
  }

  private boolean attempt() {
    client.requireWanted();
    var _ = askAll(keys -> keys.read().thenApply(_ -> true));
    List<Boolean> unchanged = askAll(CutPart::isUnchanged);
    AuthState before = users;
    users =
        BackupSource.await(
            BackupSource.ask((reply, done) ->
                auth.refresh(outcome ->
                    reply.continueRead(outcome, latest -> done.accept(latest.state())))));
    replicas.refresh();
    return !unchanged.contains(false) && users.equals(before) && hasAllKeyspaces();
  }

  private List<Boolean> askAll(Function<CutPart, CompletableFuture<Boolean>> question) {
    List<CompletableFuture<Boolean>> pending =
        parts.stream().map(Part::keys).map(question).toList();
    List<Boolean> answers = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      try {
        answers.add(BackupSource.await(pending.get(i)));
      } catch (StatusRuntimeException e) {
        client.requireWanted();
        throw cannotSave(parts.get(i).entry, e.getStatus());
      }
    }
    return answers;
  }

  private static StatusRuntimeException cannotSave(KeyspaceEntry entry, Status cause) {
    String name = entry.name();
    String reason = String.valueOf(cause.getDescription()).replace("quorate: ", "");
    String remedy =
        entry.isDefault()
            ? "'quorate snapshot save' saves what one member has"
            : "'quorate backup --exclude %s' saves the others".formatted(name);
    return cause
        .withDescription(
            "quorate: cannot save keyspace '%s' (%s); %s".formatted(name, reason, remedy))
        .asRuntimeException();
  }

  @Override
  public void close() {
    parts.forEach(part -> part.keys.close());
    parts.clear();
  }
}
