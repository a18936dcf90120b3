package io.quorate.archive.write;

import io.quorate.api.archive.ArchivesGrpc;
import io.quorate.api.archive.KeyspacePosition;
import io.quorate.api.archive.ReadChangesRequest;
import io.quorate.archive.format.Chain;
import io.quorate.archive.format.Entry;
import io.quorate.archive.format.NewObject;
import io.quorate.archive.format.Timeline;
import io.quorate.client.EtcdException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Copies the changes up to a cut into a point. A keyspace that takes longer than an interval
/// continues in the next point, and one whose changes are gone begins a new chain.
record ChangeCopy(
    Host host, Members members, Problems problems, Timeline timeline, Duration interval) {
  private static final int THREADS = 8;

  /// The failures after which the changes of a keyspace cannot be read.
  private static final Set<String> LOSSES = Set.of("OUT_OF_RANGE", "DATA_LOSS");

  /// The copy of a keyspace has used up its time.
  private static final class OverdueException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /// Returns the keyspaces with their longer chains.
  List<Entry> copy(NewObject object, List<Entry> keyspaces, Cut.Result cut)
      throws IOException, InterruptedException {
    long deadline = host.environment().nanoTime() + interval.toNanos();
    Map<Long, Chain> chains = new ConcurrentHashMap<>();
    List<Entry> changed = new ArrayList<>();
    for (Entry keyspace : keyspaces) {
      KeyspacePosition position = cut.positions().get(keyspace.group());
      if (position != null
          && keyspace
              .chain()
              .filter(chain -> chain.revision() != position.getRevision())
              .isPresent()) {
        changed.add(keyspace);
      }
    }
    Host.Work<Entry> copy =
        keyspace -> {
          long revision =
              Objects.requireNonNull(cut.positions().get(keyspace.group())).getRevision();
          chains.put(keyspace.group(), copy(object, keyspace, revision, deadline));
        };
    host.await(
        host.forEach(changed, THREADS, host.paced(changed.size(), interval.dividedBy(2), copy)));
    return keyspaces.stream()
        .map(entry ->
            Optional.ofNullable(chains.get(entry.group())).map(entry::withChain).orElse(entry))
        .toList();
  }

  private Chain copy(NewObject object, Entry keyspace, long revision, long deadline)
      throws IOException {
    Chain chain = keyspace.chain().orElseThrow();
    if (revision < chain.revision()) {
      return restart(keyspace, revision, "it has gone back");
    }
    ReadChangesRequest request =
        ReadChangesRequest.newBuilder()
            .setTimeline(timeline.id())
            .setGroup(keyspace.group())
            .setArchive(timeline.archive().store().location())
            .setAfterRevision(chain.revision())
            .setLastRevision(revision)
            .build();
    ChainWriter links = new ChainWriter(object, chain);
    try {
      var _ =
          members.stream(
              keyspace,
              ArchivesGrpc.getReadChangesMethod(),
              request,
              page -> {
                links.add(page);
                if (host.environment().nanoTime() - deadline > 0
                    && !links.complete().equals(chain)) {
                  throw new OverdueException();
                }
              });
      links.finish(revision);
    } catch (OverdueException _) {
      problems.note(keyspace, "its changes take longer than an interval to copy");
    } catch (Members.RestartedException e) {
      problems.note(keyspace, e);
    } catch (EtcdException e) {
      if (LOSSES.contains(e.failure().code())) {
        return restart(keyspace, revision, e.failure().message());
      }
      problems.note(keyspace, e);
    }
    return links.complete();
  }

  private Chain restart(Entry keyspace, long revision, String reason) {
    problems.noteGap(keyspace, reason.replace("quorate: ", "") + "; it gets a new base");
    return Chain.after(revision);
  }
}
