package io.quorate.server.service.backup;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.protocol.NodeId;
import io.quorate.server.base.peer.MemberCalls;
import io.quorate.server.base.peer.MemberStream;
import io.quorate.server.call.forward.KeyspaceRoutes;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import java.util.List;
import java.util.Optional;

/// Opens the parts of a backup at this member or at others, and serves those of other members.

@SuppressWarnings("exports") // only this module creates it
public final class CutParts {
  private final HostedKeyspaces keyspaces;
  private final KeyspaceRoutes routes;
  private final MemberCalls calls;

  public CutParts(HostedKeyspaces keyspaces, KeyspaceRoutes routes, MemberCalls calls) {
    this.keyspaces = keyspaces;
    this.routes = routes;
    this.calls = calls;
    calls.serveStream(ServedPart.METHOD, (_, request, stream) -> serve(request, stream));
  }

  private MemberStream.Listener serve(Bytes request, MemberStream stream) {
    Decoder<IllegalArgumentException> in = Decoder.of(request, IllegalArgumentException::new);
    Optional<Keyspace> replica = served(in.u64(), in.text());
    if (replica.isEmpty()) {
      stream.finish(Bytes.utf8("it has no complete replica"));
      return _ -> {};
    }
    return new ServedPart(replica.get(), stream, keyspaces.scheduler());
  }

  private Optional<Keyspace> served(long group, String name) {
    return routes.served(name).filter(replica -> replica.entry().group() == group);
  }

  /// To be called after [#refresh].
  Keyspace defaultKeyspace() {
    return keyspaces.findDefault().orElseThrow();
  }

  /// Waits until this member has the present catalogue.
  void refresh() {
    BackupSource.await(
        BackupSource.<Boolean>ask((reply, done) ->
            keyspaces.refresh(outcome -> reply.continueRead(outcome, _ -> done.accept(true)))));
  }

  /// The members to read a keyspace from, the most promising one first. Never empty.
  List<NodeId> sources(String name) {
    List<NodeId> holders = routes.replicas(name);
    return routes.isLocal(name) || holders.isEmpty() ? List.of(calls.self()) : holders;
  }

  CutPart open(KeyspaceEntry entry, NodeId member, KeyspaceBackup.Client client) {
    return served(entry.group(), entry.name())
        .filter(_ -> member.equals(calls.self()))
        .<CutPart>map(replica -> new LocalPart(replica, keyspaces.scheduler(), client))
        .orElseGet(() -> new RemotePart(calls, member, entry, client));
  }
}
