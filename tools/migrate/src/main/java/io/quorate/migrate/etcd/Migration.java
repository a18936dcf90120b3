package io.quorate.migrate.etcd;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Found;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.ReadOptions;
import io.quorate.client.WatchEvent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Copies the keys, leases, users and roles of a cluster to another one, and then follows the
/// changes of the first, the *source*.
///
/// There are two ways:
///
/// - *Same revisions.* If the target has the state of the source at some revision, each later
///   revision is repeated as one txn. Then revisions and versions are the same on both sides. This
///   is so at the beginning if the source has never compacted its history, since an empty cluster
///   is equal to the source at revision 1. It is also so if the target was restored from a backup
///   of the source.
/// - *Own revisions.* Otherwise the keys are copied as they are now, and changes are written in
///   their order, several revisions in one txn. A [Marker] in the target says how far the copy has
///   come.
///
/// In both ways the target itself says where to continue, so a migration can be interrupted at any
/// time.
public final class Migration implements AutoCloseable {
  /// What to do besides copying.
  ///
  /// @param history whether to repeat the whole history if that is possible. It gives both sides
  ///   the same revisions, but takes longer than copying the present keys
  /// @param overwrite whether a target that has other keys is made equal to the source
  /// @param untilEqual whether to end when both sides are equal
  /// @param onlySameRevisions whether to fail instead of giving keys other revisions
  public record Options(
      boolean history, boolean overwrite, boolean untilEqual, boolean onlySameRevisions) {}

  private static final String RESTORE_AGAIN =
      "restore a new snapshot of the source to new directories with --bump-revision 0, and run this command with --wait-for-target before you start the target";

  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long SELDOM_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int NAMES = 10_000;
  private static final int NEARLY_EQUAL_REVISIONS = 1000;

  private final Options options;
  private final MigrationListener listener;
  private final Cluster source;
  private final Cluster copy;
  private final long sourceId;
  private final LeaseCopy leases;
  private final UserCopy users;
  private final Target target;
  private final HistoryCopy history;

  /// The target has all changes of the source up to this revision, unless [#incomplete].
  private long applied;

  private boolean sameRevisions;

  /// Whether the keys have to be compared before changes can be followed.
  private boolean incomplete;

  private boolean verified;
  private boolean withoutUsers;
  private long checkedNanos = System.nanoTime() - CHECK_NANOS;
  private long seldomNanos = System.nanoTime() - SELDOM_NANOS;

  /// Connects to both clusters, and decides where to begin. Nothing is written yet, but the leases
  /// of the target are renewed, because the comparison can take longer than they live.
  ///
  /// @param source is only read
  /// @throws MigrationException if the target is not suitable
  /// @throws EtcdException if a cluster does not answer or refuses a request
  public Migration(
      EtcdClient source, EtcdClient target, Options options, MigrationListener listener)
      throws InterruptedException {
    this.options = options;
    this.listener = listener;
    this.source = new Cluster("the source", source, listener);
    this.copy = new Cluster("the target", target, listener);
    this.sourceId = source.status().clusterId();
    var _ = target.status(); // fails at once if the address is wrong
    this.leases = new LeaseCopy(this.source, copy);
    this.users = new UserCopy(this.source, copy);
    this.target =
        new Target(
            copy,
            leases,
            options.onlySameRevisions()
                ? "unless clients have switched already, " + RESTORE_AGAIN
                : "--overwrite makes it equal to the source again");
    this.history = new HistoryCopy(copy, this.target, leases);
    try {
      leases.start();
      begin();
    } catch (InterruptedException | RuntimeException e) {
      leases.close();
      throw e;
    }
  }

  private void begin() throws InterruptedException {
    Optional<Marker> marker = marker();
    if (marker.isPresent()) {
      giveUpRevisions("the target is a copy with other revisions");
      applied = marker.get().revision();
      if (!options.overwrite()) {
        target.checkSinceMarker();
      }
      incomplete = marker.get().next().isPresent() || target.hasDiverged() || options.overwrite();
      listener.note("continuing a copy at revision %d of the source".formatted(applied));
    } else if (options.history() && hasStateOfSource()) {
      applied = target.revision();
      sameRevisions = true;
      listener.note(
          "both sides have the same history up to revision %d; revisions stay the same"
              .formatted(applied));
    } else if (options.onlySameRevisions()) {
      giveUpRevisions(difference());
    } else if (options.overwrite() || copy.count(0) == 0) {
      incomplete = true;
      listener.note("copying the present keys; revisions and versions will differ");
    } else {
      throw new MigrationException(
          "the target is not empty (%,d keys) and no copy of the source: use an empty cluster, or --overwrite to make it equal to the source"
              .formatted(copy.count(0)));
    }
  }

  /// Why the target cannot continue the history of the source.
  private String difference() throws InterruptedException {
    long revision = target.revision();
    try {
      var _ = source.count(Math.min(revision, source.revision()));
      return "the target's revision %d is not one of the source (a lease has expired there, a client has written, or the restore has raised the revision)"
          .formatted(revision);
    } catch (EtcdException e) {
      if (!Cluster.isCompacted(e)) {
        throw e;
      }
      return "the source has compacted revision %d, at which the target is".formatted(revision);
    }
  }

  private void giveUpRevisions(String reason) {
    if (options.onlySameRevisions()) {
      throw new MigrationException(reason + ", so revisions would differ; " + RESTORE_AGAIN);
    }
    sameRevisions = false;
  }

  /// How far an earlier copy of this source has come.
  private Optional<Marker> marker() {
    return target.marker().filter(found -> found.source() == sourceId);
  }

  /// Whether the target is equal to the source at the same revision. An empty cluster has revision
  /// 1.
  private boolean hasStateOfSource() throws InterruptedException {
    long revision = target.revision();
    if (revision > source.revision()) {
      return false;
    }
    try {
      return source.count(revision) == copy.count(revision)
          && (copy.count(revision) == 0
              || haveSameHash(revision)
              || names(source, revision).equals(names(copy, revision)));
    } catch (EtcdException e) {
      if (Cluster.isCompacted(e)) {
        return false;
      }
      throw e;
    }
  }

  /// Whether both sides have the same keys and history. If not, their keys can still be the same:
  /// they may have compacted different revisions, or their versions of etcd count differently.
  private boolean haveSameHash(long revision) throws InterruptedException {
    try {
      int expected = source.ask(client -> client.hash(revision));
      return copy.ask(client -> client.hash(revision)) == expected;
    } catch (EtcdException e) {
      if (Cluster.isCompacted(e)) {
        return false;
      }
      throw e;
    }
  }

  /// A key with the revision of its last change has one value in a cluster's history.
  private record Name(Bytes key, long createRevision, long modRevision, long version) {}

  private static Set<Name> names(Cluster cluster, long revision) throws InterruptedException {
    ReadOptions names =
        ReadOptions.DEFAULT
            .atRevision(revision)
            .withContent(ReadOptions.Content.KEYS)
            .withLimit(NAMES);
    Set<Name> all = new HashSet<>();
    Bytes next = KeyCopy.FIRST;
    while (true) {
      Found found = cluster.get(KeyRange.from(next), names);
      for (KeyValue each : found.keyValues()) {
        all.add(new Name(each.key(), each.createRevision(), each.modRevision(), each.version()));
        next = Txns.after(each.key());
      }
      if (found.keyValues().size() == found.count()) {
        return all;
      }
    }
  }

  /// Copies until both sides are equal, if that was asked for, or until the thread is interrupted.
  /// After an interruption another migration can continue.
  ///
  /// @throws MigrationException if another client changes the target
  public void run() throws InterruptedException {
    try {
      leases.grantAll();
      boolean ended = false;
      while (!ended) {
        if (incomplete) {
          copyKeys();
        }
        ended = follow();
      }
      holdLeases();
    } catch (InterruptedException e) {
      holdLeases();
      leases.renewAll();
      throw e;
    }
  }

  private void holdLeases() {
    if (options.onlySameRevisions()) {
      leases.hold();
    }
  }

  /// Whether the target has a key of the migration that is superfluous after the switch.
  public boolean hasMarker() {
    return marker().isPresent();
  }

  /// Copies the keys of one revision. If the source compacts it meanwhile, another one follows, for
  /// which only the differences are written.
  private void copyKeys() throws InterruptedException {
    Marker begin =
        marker()
            .filter(marker -> marker.next().isPresent() && !target.hasDiverged())
            .orElse(newCopy());
    while (incomplete) {
      try {
        compare(begin);
        applied = begin.revision();
        incomplete = false;
      } catch (EtcdException e) {
        if (!Cluster.isCompacted(e)) {
          throw e;
        }
        listener.note("the source has compacted the revision of this copy; comparing all keys");
        begin = newCopy();
      }
    }
  }

  private Marker newCopy() throws InterruptedException {
    return new Marker(sourceId, source.revision(), Optional.of(KeyCopy.FIRST));
  }

  /// @return how many keys differed
  private long compare(Marker begin) throws InterruptedException {
    long differences = new KeyCopy(source, copy, target, begin, listener).run();
    target.isRepaired();
    if (differences > 0) {
      giveUpRevisions("some keys differed");
    }
    return differences;
  }

  /// Writes the changes of the source to the target.
  ///
  /// @return false if the keys have to be compared again
  private boolean follow() throws InterruptedException {
    if (!sameRevisions) {
      writeMarker();
    }
    try (ChangeFeed changes = new ChangeFeed(source, applied + 1)) {
      while (true) {
        List<WatchEvent> next = changes.next(100);
        if (next == null || !apply(next) || target.hasDiverged()) {
          giveUpRevisions("some changes are missing");
          listener.note("some changes are missing; comparing all keys");
          incomplete = true;
          verified = false;
          return false;
        }
        boolean seemsEqual = next.isEmpty() && !verified;
        if (seemsEqual || System.nanoTime() - checkedNanos >= CHECK_NANOS) {
          boolean equal = check();
          checkedNanos = System.nanoTime();
          if (equal && options.untilEqual() && end()) {
            return true;
          }
        }
      }
    }
  }

  /// @return false if a revision is missing
  private boolean apply(List<WatchEvent> events) throws InterruptedException {
    List<List<WatchEvent>> revisions = new ArrayList<>();
    for (int first = 0, end; first < events.size(); first = end) {
      end = endOfRevision(events, first);
      revisions.add(events.subList(first, end));
    }
    int complete = 0;
    while (complete < revisions.size()
        && revisions.get(complete).get(0).revision() == applied + 1 + complete) {
      complete++;
    }
    List<List<WatchEvent>> rest = revisions.subList(0, complete);
    if (sameRevisions) {
      int repeated = history.repeatAll(rest);
      applied += repeated;
      rest = rest.subList(repeated, rest.size());
      if (!rest.isEmpty()) {
        String reason = "revision %d has too many changes for one txn".formatted(applied + 1);
        giveUpRevisions(reason);
        listener.note(reason + "; from now on revisions differ");
        writeMarker();
      }
    }
    write(rest);
    return complete == revisions.size();
  }

  /// Writes as many revisions in one txn as fit, if they change different keys, and if at most one
  /// of them creates keys whose order matters.
  private void write(List<List<WatchEvent>> revisions) throws InterruptedException {
    List<WatchEvent> together = new ArrayList<>();
    Set<Bytes> keys = new HashSet<>();
    for (List<WatchEvent> changes : revisions) {
      boolean fits =
          together.size() + changes.size() <= Txns.CHANGES_MAX
              && !(changes.stream().anyMatch(CreationOrder::matters)
                  && together.stream().anyMatch(CreationOrder::matters))
              && changes.stream().noneMatch(change -> keys.contains(change.key()));
      if (!fits) {
        writeNow(together);
        together.clear();
        keys.clear();
      }
      for (WatchEvent change : changes) {
        if (!change.key().equals(Marker.KEY)) {
          together.add(change);
          keys.add(change.key());
        }
      }
      applied++;
    }
    writeNow(together);
  }

  private static int endOfRevision(List<WatchEvent> events, int first) {
    int end = first + 1;
    while (end < events.size() && events.get(end).revision() == events.get(first).revision()) {
      end++;
    }
    return end;
  }

  private void writeNow(List<WatchEvent> changes) throws InterruptedException {
    if (!changes.isEmpty()) {
      target.write(changes, new Marker(sourceId, applied, Optional.empty()));
    }
  }

  /// Makes sure that the target says how far the copy has come.
  private void writeMarker() throws InterruptedException {
    if (marker().isEmpty()) {
      target.write(List.of(), new Marker(sourceId, applied, Optional.empty()));
    }
  }

  /// @return whether both sides are equal
  private boolean check() throws InterruptedException {
    target.check();
    if (System.nanoTime() - seldomNanos >= SELDOM_NANOS) {
      copyUsersAndLeases();
    }
    // Under constant writes the copy is never quite up to date. Comparing before they stop keeps
    // the pause of the switch short.
    if (!verified && source.revision() - applied <= NEARLY_EQUAL_REVISIONS) {
      verified = verify();
    }
    var progress = new MigrationProgress.Changes(applied, source.revision() - applied, verified);
    listener.progress(progress);
    return progress.isEqual();
  }

  /// Compares all keys, by a hash if that is possible.
  private boolean verify() throws InterruptedException {
    if (sameRevisions && haveSameHash(applied)) {
      return true;
    }
    try {
      if (options.onlySameRevisions()) {
        // A repair would write keys with other revisions.
        if (!names(source, applied).equals(names(copy, applied))) {
          giveUpRevisions("some keys differ");
        }
        return true;
      }
      long differences = compare(new Marker(sourceId, applied, Optional.of(KeyCopy.FIRST)));
      if (differences > 0) {
        listener.note("%,d keys differed and were copied again".formatted(differences));
      }
      return differences == 0;
    } catch (EtcdException e) {
      if (Cluster.isCompacted(e)) {
        return false;
      }
      throw e;
    }
  }

  private void copyUsersAndLeases() throws InterruptedException {
    seldomNanos = System.nanoTime();
    leases.grantAll();
    leases.revokeEnded(applied);
    if (withoutUsers) {
      return;
    }
    try {
      List<String> added = users.copy();
      if (!added.isEmpty()) {
        listener.note(
            "set passwords for these users at the target, since passwords cannot be copied: "
                + String.join(", ", added));
      }
    } catch (EtcdException e) {
      if (!e.failure().code().equals("UNIMPLEMENTED")) {
        throw e;
      }
      withoutUsers = true;
      listener.note("the target does not support users, so none are copied");
    }
  }

  /// @return false if the source has changed meanwhile
  private boolean end() throws InterruptedException {
    copyUsersAndLeases();
    leases.renewAll();
    return source.revision() == applied;
  }

  /// Ends the renewal of leases. Does not close the clients.
  @Override
  public void close() {
    leases.close();
  }
}
