package io.quorate.migrate.zookeeper;

import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.TreeError;
import io.quorate.kv.tree.TreePath;
import io.quorate.migrate.etcd.MigrationException;
import io.quorate.migrate.etcd.MigrationListener;
import io.quorate.migrate.etcd.MigrationProgress;
import io.quorate.migrate.zookeeper.TreeConnection.Event;
import io.quorate.zookeeper.client.NodeReply;
import io.quorate.zookeeper.client.NodeRequest;
import java.io.IOException;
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
/// permissions cause no events, so all nodes are compared again from time to time.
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

  private static final String RESERVED = "/zookeeper";
  private static final long EVENTS_MILLIS = 100;
  private static final long RECONNECT_MILLIS = 500;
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

  /// Whether both sides have been equal since the connections were opened.
  private boolean isCompared;

  private long comparedZxid;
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
    List<FoundNode> found = new NodeReader(target).read(List.of(MARKER, "/"), true);
    if (options.overwrite()) {
      return OtherChanges.ACCEPTED;
    } else if (found.get(0) instanceof FoundNode.Present marker) {
      listener.note("continuing an earlier copy");
      return marker.data().equals(Optional.of(COPIED))
          ? new OtherChanges(marker.stat().modifiedZxid(), target.zxid())
          : OtherChanges.ACCEPTED;
    } else if (found.get(1) instanceof FoundNode.Present root && root.children().size() > 1) {
      throw new MigrationException(
          "the target is not empty (%,d znodes below /) and no copy of the source: use an empty cluster, or --overwrite to make it equal to the source"
              .formatted(root.children().size() - 1));
    }
    return OtherChanges.ACCEPTED;
  }

  /// Copies until both sides are equal, if that was asked for, or until the thread is interrupted.
  /// After an interruption another migration can continue.
  ///
  /// @throws MigrationException if another client changes the target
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
    while (true) {
      Thread.sleep(RECONNECT_MILLIS);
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
    while (true) {
      copyChanged(source.events(EVENTS_MILLIS));
      boolean reports = System.nanoTime() - reportedNanos >= REPORT_NANOS;
      if (needsComparison()) {
        compare();
        reports = true;
      }
      findOtherClients();
      if (reports && report() && options.untilEqual()) {
        return;
      }
    }
  }

  /// Also keeps both sessions alive.
  ///
  /// @return whether both sides are equal
  private boolean report() throws IOException, InterruptedException {
    reportedNanos = System.nanoTime();
    target.call(NodeRequest.exists("/"));
    source.call(NodeRequest.sync("/")); // after the events of all changes
    boolean equal = isCompared && !source.hasEvents();
    listener.progress(new MigrationProgress.Followed(source.zxid(), equal));
    return equal;
  }

  private void copyChanged(List<Event> events) throws IOException, InterruptedException {
    List<String> paths = changedNodes(events);
    if (!paths.isEmpty()) {
      mark(COPYING);
      copyAll(paths);
      copy.raiseSequenceNumbers();
      mark(COPIED);
    }
  }

  private void copyAll(List<String> paths) throws IOException, InterruptedException {
    for (int first = 0; first < paths.size(); first += NodeCopy.BATCH) {
      copy.copy(paths.subList(first, Math.min(paths.size(), first + NodeCopy.BATCH)), false);
    }
  }

  /// A node comes after the one that contains it.
  private static List<String> changedNodes(List<Event> events) {
    TreeSet<String> paths = new TreeSet<>();
    for (Event each : events) {
      if (!isReserved(each.path())) {
        paths.add(each.path());
        if (each.type() == Event.CREATED) {
          paths.add(TreePath.parent(each.path())); // for its next sequence number
        }
      }
    }
    return List.copyOf(paths);
  }

  private static boolean isReserved(String path) {
    return path.equals(RESERVED) || path.startsWith(RESERVED + "/");
  }

  /// Comparisons take at most half of the time, or a tenth if events tell what changes.
  private boolean needsComparison() {
    long pause =
        isCompared && source.sendsEvents()
            ? Math.max(COMPARE_NANOS, 10 * comparisonNanos)
            : comparisonNanos;
    return (!isCompared || source.zxid() != comparedZxid)
        && System.nanoTime() - comparedNanos >= pause;
  }

  /// Compares all nodes, and copies those that differ. Events tell what changes meanwhile; without
  /// them, only a comparison that finds no difference says that both sides are equal.
  private void compare() throws IOException, InterruptedException {
    long began = System.nanoTime();
    long changes = copy.changes();
    source.call(NodeRequest.sync("/"));
    mark(COPYING);
    Deque<String> left = new ArrayDeque<>(List.of("/"));
    for (long done = 0; !left.isEmpty(); ) {
      List<String> batch = new ArrayList<>();
      while (!left.isEmpty() && batch.size() < NodeCopy.BATCH) {
        batch.add(left.pop());
      }
      copyAll(changedNodes(source.events(0)));
      copy.copy(batch, true).stream().filter(path -> !isReserved(path)).forEach(left::push);
      findOtherClients();
      done += batch.size();
      listener.progress(new MigrationProgress.Nodes(done, done + left.size()));
    }
    copy.raiseSequenceNumbers();
    mark(COPIED);
    isCompared = source.sendsEvents() || copy.changes() == changes;
    comparedZxid = source.zxid();
    comparedNanos = System.nanoTime();
    comparisonNanos = comparedNanos - began;
  }

  private void mark(Bytes state) throws IOException, InterruptedException {
    NodeReply answer = target.call(NodeRequest.setData(MARKER, state));
    if (answer.is(TreeError.NO_NODE)) {
      answer = target.call(NodeRequest.create(MARKER, state));
    }
    if (!answer.is(TreeError.OK)) {
      throw new MigrationException(
          "%s cannot be written at the target: error %d".formatted(MARKER, answer.error()));
    }
  }

  /// The events of own changes have arrived before the answers.
  private void findOtherClients() throws InterruptedException {
    for (Event each : target.events(0)) {
      if (each.zxid() > 0 && !isReserved(each.path()) && !copy.isOwn(each.zxid())) {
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
