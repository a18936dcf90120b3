package io.quorate.simulator.workload;

import io.quorate.bytes.Bytes;
import io.quorate.checker.HistoryRecorder;
import io.quorate.kv.Command;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResponse;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.Identity;
import io.quorate.kv.tree.NodeCounters;
import io.quorate.kv.tree.RestoredNode;
import io.quorate.kv.tree.TreeAnswer;
import io.quorate.kv.tree.TreeChange;
import io.quorate.kv.tree.TreeRequest;
import io.quorate.kv.tree.TreeResult;
import io.quorate.simulator.world.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Clients of a tree. Each has a session, and attaches to it again after a request without an
/// answer. They create numbered nodes, change the data of one node, and lock another one. They also
/// restore the first two, with counters below or above the present ones.
///
/// Each client also changes a node of its own. While a connection is attached, no command of an
/// earlier one is executed, so the versions of that node follow each other without a gap.
///
/// Sessions end in parts of few nodes. Nobody attaches to them any more after the first part.
final class TreeSessions implements Workload {
  private static final Rule RULE = Rule.of(TreeSessions.class);

  private static final String QUEUE = "/queue";
  private static final String COUNTER = "/counter";
  private static final String LOCK = "/lock";

  private static final int REQUESTS_MAX = 2;
  private static final int DATA_MAX = 50;

  /// The numbers of new nodes, and the versions of the counter, each by its zxid.
  private final TreeMap<Long, Long> numbers = new TreeMap<>();

  private final TreeMap<Long, Long> versions = new TreeMap<>();

  /// The session that holds the lock and has not begun to release it; 0 if there is none.
  private long holder;

  private long sessions;

  /// A change of a znode reads several pages. Otherwise nearly every one would wait for the disk.
  @Override
  public long cacheBytes() {
    return 256 << 10;
  }

  @Override
  public void useIdsAfter(long id) {
    sessions = id;
  }

  @Override
  public Behaviour client() {
    return new TreeClient();
  }

  /// The answers were checked when they came.
  @Override
  public void check(HistoryRecorder history, long firstRevision) {}

  /// Requires that values grow with the zxids.
  private static void add(String what, NavigableMap<Long, Long> values, long zxid, long value) {
    Map.Entry<Long, Long> before = values.floorEntry(zxid);
    Map.Entry<Long, Long> after = values.ceilingEntry(zxid);
    RULE.require(
        (before == null || before.getValue() < value)
            && (after == null || value < after.getValue()),
        "the %s %d at %d is between %s and %s",
        what,
        value,
        zxid,
        before,
        after);
    values.put(zxid, value);
  }

  private final class TreeClient implements Behaviour {
    private long session;
    private long attachment;

    /// The former session, while some of its nodes may be left; 0 if there is none.
    private long ending;

    /// The number of parts of the former session's end, each with one key more than the one before,
    /// so that all commands differ.
    private int parts;

    /// Whether one of them was answered.
    private boolean hasEnded;

    /// How often the session was attached, which makes each command unique.
    private int attempts;

    /// Whether the last request was answered.
    private boolean isAnswered = true;

    /// Whether the session was attached without an answer. That command may still come, and end the
    /// present attachment.
    private boolean isInDoubt;

    /// The version of the client's own node after the last answer; -1 if nothing was answered since
    /// the session was attached.
    private int version;

    @Override
    public Request next(String tag, RandomGenerator random) {
      if (!isAnswered) {
        isInDoubt |= attachment == 0;
        attachment = 0;
      }
      isAnswered = false;
      if (ending != 0) {
        return hasEnded && random.nextInt(3) == 0 ? attachToEnded() : end();
      }
      if (session == 0 || attachment == 0) {
        return attach();
      }
      return switch (random.nextInt(20)) {
        case 0 -> attach();
        case 1 -> {
          release();
          ending = session;
          parts = 0;
          hasEnded = false;
          session = 0;
          yield end();
        }
        case 2, 3, 4 -> holder == session ? unlock(tag) : lock(tag);
        case 5 -> restore(tag, random);
        default -> change(requests(tag, random), tag, this::check);
      };
    }

    private Request attach() {
      boolean isNew = session == 0;
      if (isNew) {
        session = ++sessions;
        attempts = 0;
        isInDoubt = false;
      }
      attachment = 0;
      version = -1;
      Command attach = new Command.AttachTreeSession(session, Bytes.EMPTY, ++attempts, isNew);
      return new Request.Change(
          attach,
          result -> {
            isAnswered = true;
            if (result instanceof KvResponse.AttachTreeSession(_, var attached)) {
              attachment = attached;
            } else {
              // The session was to be opened, but that command was lost.
              RULE.require(
                  result == KvError.TREE_SESSION_ENDED && !isNew, "%s: %s", attach, result);
              session = 0;
            }
          });
    }

    private Request end() {
      Command end = new Command.EndTreeSession(ending, 0, ++parts);
      return new Request.Change(
          end,
          result -> {
            isAnswered = true;
            hasEnded = true;
            if (result == KvError.LEASE_NOT_FOUND) {
              ending = 0;
            } else {
              RULE.require(result instanceof KvResponse.RevokeLease, "%s: %s", end, result);
            }
          });
    }

    private Request attachToEnded() {
      Command attach = new Command.AttachTreeSession(ending, Bytes.EMPTY, ++attempts, false);
      return new Request.Change(
          attach,
          result -> {
            isAnswered = true;
            RULE.require(result == KvError.TREE_SESSION_ENDED, "%s: %s", attach, result);
          });
    }

    private Request restore(String tag, RandomGenerator random) {
      String path = random.nextBoolean() ? COUNTER : QUEUE;
      int floor = random.nextInt(2 * versions.size() + 2);
      RestoredNode node =
          new RestoredNode(
              path,
              false,
              Optional.of(Bytes.utf8(tag)),
              List.of(Acl.OPEN),
              TreeChange.Mode.PERSISTENT,
              0,
              1,
              new NodeCounters(floor, floor, floor));
      Command restore = new Command.RestoreNodes(path, 1, floor, List.of(node), List.of());
      return new Request.Change(
          restore,
          result -> {
            isAnswered = true;
            RULE.require(result instanceof KvResponse.ChangeTree, "%s: %s", restore, result);
          });
    }

    private void release() {
      holder = holder == session ? 0 : holder;
    }

    private Request lock(String tag) {
      long wanting = session;
      return change(
          List.of(new TreeRequest(List.of(create(LOCK, tag, TreeChange.Mode.EPHEMERAL)))),
          tag,
          answer -> {
            if (answer.results().getFirst() instanceof TreeResult.Created) {
              RULE.require(holder == 0, "%d has the lock of %d", wanting, holder);
              holder = wanting;
            }
          });
    }

    private Request unlock(String tag) {
      release();
      return change(
          List.of(new TreeRequest(List.of(new TreeChange.Delete(LOCK, -1)))), tag, this::check);
    }

    private Request change(List<TreeRequest> requests, String tag, Consumer<TreeAnswer> done) {
      Command change =
          new Command.ChangeTree(
              session, attachment, 1, List.of(new Identity("digest", tag)), requests, true);
      return new Request.Change(
          change,
          result -> {
            isAnswered = true;
            if (result instanceof KvResponse.ChangeTree(_, var answers)) {
              answers.forEach(done);
            } else {
              RULE.require(
                  isInDoubt && result == KvError.TREE_SESSION_ENDED, "%s: %s", change, result);
              attachment = 0;
            }
          });
    }

    private List<TreeRequest> requests(String tag, RandomGenerator random) {
      List<TreeRequest> requests = new ArrayList<>();
      if (attempts == 1) {
        requests.add(new TreeRequest(List.of(create(QUEUE, tag, TreeChange.Mode.PERSISTENT))));
        requests.add(new TreeRequest(List.of(create(COUNTER, tag, TreeChange.Mode.PERSISTENT))));
      }
      for (int i = random.nextInt(REQUESTS_MAX); i >= 0; i--) {
        Bytes data = Bytes.wrap(new byte[random.nextInt(DATA_MAX)]);
        TreeChange count = new TreeChange.SetData(COUNTER, Optional.of(data), -1);
        TreeChange.Mode mode =
            random.nextInt(20) == 0
                ? TreeChange.Mode.PERSISTENT_SEQUENTIAL
                : TreeChange.Mode.EPHEMERAL_SEQUENTIAL;
        TreeChange add = create(QUEUE + "/", tag, mode);
        requests.add(
            new TreeRequest(
                switch (random.nextInt(8)) {
                  case 0 -> List.of(new TreeChange.SetAcl(COUNTER, List.of(Acl.OPEN), -1));
                  case 1 -> List.of(add, count, new TreeChange.Delete("/missing", -1));
                  case 2 -> List.of(count, add);
                  case 3, 4, 5 -> List.of(add);
                  default -> List.of(count);
                }));
      }
      String own = "/own-" + session;
      requests.add(new TreeRequest(List.of(create(own, tag, TreeChange.Mode.EPHEMERAL))));
      requests.add(
          new TreeRequest(List.of(new TreeChange.SetData(own, Optional.of(Bytes.utf8(tag)), -1))));
      return requests;
    }

    private static TreeChange create(String path, String tag, TreeChange.Mode mode) {
      return new TreeChange.Create(path, Optional.of(Bytes.utf8(tag)), List.of(Acl.OPEN), mode, 0);
    }

    private void check(TreeAnswer answer) {
      for (TreeResult result : answer.results()) {
        if (result instanceof TreeResult.Created(var path, _) && path.startsWith(QUEUE + "/")) {
          long number = Long.parseLong(path.substring(QUEUE.length() + 1));
          add("number", numbers, answer.zxid(), number);
        } else if (result instanceof TreeResult.Changed(var stat) && stat.ephemeralOwner() != 0) {
          RULE.require(
              version < 0 || stat.version() == version + 1,
              "the own node of session %d went from version %d to %d",
              session,
              version,
              stat.version());
          version = stat.version();
        } else if (result instanceof TreeResult.Changed(var stat)
            && stat.modifiedZxid() == answer.zxid()) {
          add("version", versions, answer.zxid(), stat.version());
        }
      }
    }
  }
}
