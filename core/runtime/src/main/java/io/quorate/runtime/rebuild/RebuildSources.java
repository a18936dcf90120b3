package io.quorate.runtime.rebuild;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.runtime.rebuild.RebuildGroups.MissingSnapshot;
import io.quorate.runtime.recovery.RebuildGuide;
import io.quorate.runtime.snapshot.SnapshotFetcher;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Chooses the peer from which a node that rebuilds its disk fetches the next snapshot. A running
/// replica needs no such choice: its leader names the source.
final class RebuildSources {
  private record Source(NodeId peer, long group) {}

  private final RebuildGroups groups;

  /// The peer that has sent the last snapshot.
  private Optional<NodeId> lastSource = Optional.empty();

  /// How many peers were asked for a snapshot since the last one arrived.
  private int sourcesTried;

  /// The indexes of snapshots that were not [accepted][RebuildGroups#accepts]. Their sources are
  /// asked for later ones: a new member may still have a snapshot from before it was added.
  private final Map<Source, Long> refusedIndexes = new ConcurrentHashMap<>();

  RebuildSources(RebuildGroups groups) {
    this.groups = groups;
  }

  /// Whether each of these peers was asked for the missing snapshot.
  boolean hasTriedAll(Collection<NodeId> peers) {
    return sourcesTried >= peers.size();
  }

  /// The same peers are asked again, from the first one.
  void startOver() {
    sourcesTried = 0;
  }

  void fetchedFrom(NodeId source) {
    lastSource = Optional.of(source);
    startOver();
  }

  /// Peers may be former members that never answer, and each of them costs seconds. So the peer
  /// that has sent the last snapshot is asked first.
  SnapshotFetcher.Target chooseNext(MissingSnapshot missing, Collection<NodeId> peers) {
    List<NodeId> sources = new ArrayList<>(peers);
    lastSource.ifPresent(peer -> {
      sources.remove(peer);
      sources.addFirst(peer);
    });
    NodeId source = sources.get(sourcesTried++ % sources.size());
    long refusedIndex = refusedIndexes.getOrDefault(new Source(source, missing.group()), -1L);
    return new SnapshotFetcher.Target(
        missing.group(), Math.max(missing.atLeast(), refusedIndex + 1), source);
  }

  /// The loader checks the source and consults the guide: the node reads the state when it starts.
  SnapshotFetcher.Loader loaderFor(SnapshotFetcher.Target target, RebuildGuide guide) {
    return new SnapshotFetcher.Loader() {
      @Override
      public Optional<String> check(SnapshotHead head) {
        if (groups.accepts(target.group(), target.source(), head)) {
          return Optional.empty();
        }
        refusedIndexes.put(new Source(target.source(), target.group()), head.index());
        return Optional.of("that node is not known to be a member");
      }

      @Override
      public Runnable load(InputStream content, List<StateFile.Part> files) throws IOException {
        RebuildGuide.Listing listing = guide.reader().read(target.group(), content);
        return () -> groups.addListing(listing);
      }
    };
  }
}
