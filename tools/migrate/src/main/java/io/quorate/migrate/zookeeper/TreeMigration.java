package io.quorate.migrate.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.bytes.Backoff;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Retry;
import io.quorate.kv.tree.TreeError;
import io.quorate.kv.tree.TreePath;
import io.quorate.migrate.etcd.MigrationException;
import io.quorate.migrate.etcd.MigrationListener;
import io.quorate.migrate.etcd.MigrationProgress;
import io.quorate.migrate.etcd.MigrationProgress.Followed.State;
import io.quorate.migrate.zookeeper.TreeConnection.Event;
import io.quorate.zookeeper.client.NodeReply;
import io.quorate.zookeeper.client.NodeRequest;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Copies the nodes of a ZooKeeper, the *source*, to another one, and then follows its changes.
///
/// A recursive watch tells which nodes change. They are compared on both sides, like all nodes at
/// the beginning, so it does not matter how often or in which order that happens. Changes of
/// permissions cause no events, so all nodes are compared again from time to time. For the same
/// reason, events only show that the target has *caught up*. Both sides are *equal* after a
/// comparison during which the znodes of the source did not change.
///
/// A [#MARKER] at the target tells the next migration that it can continue, and whether other
/// clients have changed the target since.
public final class TreeMigration implements AutoCloseable {
  /// @param authInfos what the migration shows both sides about itself
  /// @param overwrite whether a target with other nodes is made equal to the source
  /// @param untilEqual whether to end when both sides are equal
  public record Options(List<AuthInfo> authInfos, boolean overwrite, boolean untilEqual) {
    public Options {
      authInfos = List.copyOf(authInfos);
    }
  }

  static final String MARKER = "/zookeeper/quorate-migration";

  /// The states of the marker. Only in the second one, later changes are those of other clients.
  private static final Bytes COPYING = Bytes.utf8("copying");

  private static final Bytes COPIED = Bytes.utf8("copied");

  private static final long EVENTS_MILLIS = 100;
  private static final Backoff RECONNECT_BACKOFF = Backoff.constant(Duration.ofMillis(500));
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long COMPARE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Ensemble sources;
  private final Ensemble targets;
  private final Options options;
  private final MigrationListener listener;
  private final NotCopied notCopied = new NotCopied();
  private TreeConnection source;
  private TreeConnection target;
  private NodeCopy copy;

  /// Whether all nodes were compared since the connections were opened.
  private boolean isCompared;

  /// Whether no node has changed during the last comparison, and no event has told of a change
  /// since.
  private boolean isSettled;

  /// Whether changes were copied since the last report.
  private boolean isBusy;

  /// The zxid of the source when the last comparison began.
  private long comparedZxid;

  private long reportedZxid;
  private long comparedNanos = System.nanoTime();
  private long comparisonNanos;
  private long reportedNanos = System.nanoTime();

  /// Connects to both sides. Nothing is written yet.
  ///
  /// @param sources servers of the same ensemble, which are only read
  /// @throws MigrationException if the target is not suitable
  /// @throws IOException if one side does not answer
  public TreeMigration(
      Ensemble sources, Ensemble targets, Options options, MigrationListener listener)
      throws IOException, InterruptedException {
    this.sources = sources;
    this.targets = targets;
    this.options = options;
    this.listener = listener;
    this.source = connect(sources, 0);
    try {
      this.target = connect(targets, 0);
    } catch (IOException | InterruptedException e) {
      source.close();
      throw e;
    }
    try {
      if (source.call(NodeRequest.exists(sources.chroot().path())).is(TreeError.NO_NODE)) {
        throw NodeCopy.missingRoot(sources.chroot());
      }
      this.copy = new NodeCopy(source, target, otherChanges(), notCopied);
    } catch (IOException | InterruptedException | MigrationException e) {
      close();
      throw e;
    }
  }

  private TreeConnection connect(Ensemble servers, long seenZxid)
      throws IOException, InterruptedException {
    TreeConnection connection = TreeConnection.open(servers, seenZxid, options.authInfos());
    if (connection.watchAll()) {
      return connection;
    }
    connection.close();
    return TreeConnection.open(servers, seenZxid, options.authInfos());
  }

  private OtherChanges otherChanges() throws IOException, InterruptedException {
    if (options.overwrite()) {
      return OtherChanges.ACCEPTED;
    }
    NodeReply marker = target.call(NodeRequest.getData(marker()));
    if (marker.is(TreeError.OK)) {
      listener.note("continuing an earlier copy");
      return marker.record().buffer().equals(Optional.of(COPIED))
          ? new OtherChanges(marker.record().stat().modifiedZxid(), target.zxid())
          : OtherChanges.ACCEPTED;
    }
    if (new NodeReader(target).read(List.of("/"), true).getFirst()
        instanceof FoundNode.Present root) {
      long count =
          root.children().stream().filter(name -> !targets.chroot().isReserved("/" + name)).count();
      if (count > 0) {
        throw new MigrationException(
            "the target is not empty (%,d znodes below %s) and no copy of the source: use an empty cluster, or --overwrite to make it equal to the source"
                .formatted(count, targets.chroot().path()));
      }
    }
    return OtherChanges.ACCEPTED;
  }

  /// Each pair of chroots has its own, so that the copy of one subtree never continues another.
  private String marker() {
    return sources.chroot().equals(Chroot.NONE) && targets.chroot().equals(Chroot.NONE)
        ? MARKER
        : MARKER
            + URLEncoder.encode(sources.chroot().path() + " " + targets.chroot().path(), UTF_8);
  }

  /// Copies until both sides are equal, if that was asked for, or until the thread is interrupted.
  /// After an interruption another migration can continue.
  ///
  /// @throws MigrationException if another client changes the target, or if it was asked to end and
  ///   some nodes cannot be copied
  public void run() throws InterruptedException {
    while (true) {
      try {
        follow();
        return;
      } catch (IOException e) {
        listener.note("connecting again (%s)".formatted(e.getMessage()));
        reconnect();
      }
    }
  }

  /// What could not be copied, one line for each reason.
  public List<String> notCopied() {
    return notCopied.report();
  }

  private void reconnect() throws InterruptedException {
    isCompared = false;
    close();
    Retry retry = Retry.with(RECONNECT_BACKOFF);
    while (retry.pause()) {
      try {
        source = connect(sources, source.zxid());
        target = connect(targets, target.zxid());
        copy = new NodeCopy(source, target, OtherChanges.ACCEPTED, notCopied);
        return;
      } catch (IOException _) {
        close();
      }
    }
  }

  private void follow() throws IOException, InterruptedException {
    createParentsOf(targets.chroot().path());
    while (true) {
      copyChanged(source.events(EVENTS_MILLIS));
      findOtherClients();
      boolean reports = !isCompared || System.nanoTime() - reportedNanos >= REPORT_NANOS;
      if (reports && report() && options.untilEqual()) {
        break;
      }
    }
    if (notCopied.hasLosses()) {
      throw new MigrationException(
          "the copy is incomplete: everything was copied but the znodes listed above. The same command continues here");
    }
  }

  private void createParentsOf(String path) throws IOException, InterruptedException {
    String parent = TreePath.parent(path);
    if (target.call(NodeRequest.exists(parent)).is(TreeError.NO_NODE)) {
      createParentsOf(parent);
      NodeReply answer = target.call(NodeRequest.create(parent, Bytes.EMPTY));
      if (!answer.is(TreeError.NODE_EXISTS)) {
        requireWritten(parent, answer);
      }
    }
  }

  /// Catches up with the source, and compares if that is due. Also keeps both sessions alive.
  ///
  /// @return whether nothing is left that can be copied
  private boolean report() throws IOException, InterruptedException {
    target.call(NodeRequest.exists("/"));
    long zxid = source.sync();
    copyChanged(source.events(0));
    if (needsComparison(zxid)) {
      compare(zxid);
    }
    findOtherClients();
    announceNotCopied();
    boolean isDone = isSettled && zxid == comparedZxid;
    State complete = isDone ? State.EQUAL : State.CAUGHT_UP;
    listener.progress(
        new MigrationProgress.Followed(
            source.sendsEvents() ? zxid : comparedZxid,
            notCopied.hasLosses() ? State.INCOMPLETE : complete));
    isBusy = false;
    reportedZxid = zxid;
    reportedNanos = System.nanoTime();
    return isDone;
  }

  private void announceNotCopied() {
    notCopied.news().forEach(line -> listener.note("so far " + line));
  }

  /// Leaves earlier changes to the first comparison: until then, children that are not copied yet
  /// would count as missing sequence numbers.
  private void copyChanged(List<Event> events) throws IOException, InterruptedException {
    List<String> paths = changedNodes(events);
    if (isCompared && !paths.isEmpty()) {
      long changes = copy.changes();
      mark(COPYING);
      copyAll(paths);
      copy.raiseSequenceNumbers();
      mark(COPIED);
      if (copy.changes() != changes) {
        isBusy = true;
        isSettled = false;
      }
    }
  }

  private void copyAll(List<String> paths) throws IOException, InterruptedException {
    for (int first = 0; first < paths.size(); first += NodeCopy.BATCH) {
      copy.copy(paths.subList(first, Math.min(paths.size(), first + NodeCopy.BATCH)), false);
    }
  }

  /// A node comes after the one that contains it.
  private List<String> changedNodes(List<Event> events) {
    TreeSet<String> paths = new TreeSet<>();
    for (Event each : events) {
      if (!sources.chroot().isReserved(each.path())) {
        paths.add(each.path());
        if (each.type() == Event.CREATED) {
          paths.add(TreePath.parent(each.path())); // for its next sequence number
        }
      }
    }
    return List.copyOf(paths);
  }

  /// Comparisons take at most a tenth of the time. They take half of it without events, and when
  /// the writers seem to have stopped, because the operator then waits for the result.
  private boolean needsComparison(long zxid) {
    if (!isCompared) {
      return true;
    }
    boolean haveWritersStopped = zxid == reportedZxid || (!isBusy && !isSettled);
    long pause =
        haveWritersStopped || !source.sendsEvents()
            ? comparisonNanos
            : Math.max(isBusy ? COMPARE_NANOS : 0, 10 * comparisonNanos);
    return (!isSettled || zxid != comparedZxid) && System.nanoTime() - comparedNanos >= pause;
  }

  /// Compares all nodes, and copies those that differ.
  ///
  /// @param zxid the present one of the source
  private void compare(long zxid) throws IOException, InterruptedException {
    long began = System.nanoTime();
    long changes = copy.changes();
    notCopied.beginComparison();
    mark(COPYING);
    Deque<String> left = new ArrayDeque<>(List.of("/"));
    for (long done = 0; !left.isEmpty(); ) {
      List<String> batch = new ArrayList<>();
      while (!left.isEmpty() && batch.size() < NodeCopy.BATCH) {
        batch.add(left.pop());
      }
      copyAll(changedNodes(source.events(0)));
      copy.copy(batch, true).stream()
          .filter(path -> !sources.chroot().isReserved(path))
          .forEach(left::push);
      findOtherClients();
      done += batch.size();
      announceNotCopied();
      if (!isCompared || System.nanoTime() - began >= REPORT_NANOS) {
        listener.progress(new MigrationProgress.Nodes(done, done + left.size()));
      }
    }
    long lastZxid = source.sync();
    copyAll(changedNodes(source.events(0)));
    copy.raiseSequenceNumbers();
    mark(COPIED);
    notCopied.endComparison();
    isCompared = true;
    // Sessions and changes outside of the chroot raise the zxid, too.
    isSettled = lastZxid == zxid || copy.changes() == changes;
    comparedZxid = zxid;
    comparedNanos = System.nanoTime();
    comparisonNanos = comparedNanos - began;
  }

  private void mark(Bytes state) throws IOException, InterruptedException {
    NodeReply answer = target.call(NodeRequest.setData(marker(), state));
    if (answer.is(TreeError.NO_NODE)) {
      answer = target.call(NodeRequest.create(marker(), state));
    }
    requireWritten(marker(), answer);
  }

  private static void requireWritten(String path, NodeReply answer) {
    if (!answer.is(TreeError.OK)) {
      throw new MigrationException(
          "%s cannot be written at the target: error %d".formatted(path, answer.error()));
    }
  }

  /// The events of own changes have arrived before the answers.
  private void findOtherClients() throws InterruptedException {
    for (Event each : target.events(0)) {
      if (each.zxid() > 0
          && !targets.chroot().isReserved(each.path())
          && !copy.isOwn(each.zxid())) {
        throw OtherChanges.found(each.path());
      }
    }
    copy.forgetOwn();
  }

  /// Ends both connections.
  @Override
  public void close() {
    source.close();
    target.close();
  }
}
