package io.quorate.kv.random;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.Identity;
import io.quorate.kv.tree.TreeChange;
import io.quorate.kv.tree.TreeRequest;
import io.quorate.kv.tree.UnusedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// Random commands for a tree with few names, so that many requests concern the same nodes. Some
/// names sort between a node and its children.
public final class RandomTreeCommands {
  private static final List<String> NAMES = List.of("a", "a-", "a.", "a0", "b", "é");
  private static final List<String> ODD_PATHS =
      List.of("", "/", "a", "//", "/a/", "/a//b", "/a/.", "/..", "/zookeeper/quota", "/zookeeper");
  private static final Bytes PASSWORD = Bytes.utf8("password");

  public static final List<Identity> IDENTITIES =
      List.of(
          new Identity("ip", "10.0.0.7"),
          new Identity("ip", "11.0.0.7"),
          new Identity("digest", "user:hash"));

  private static final List<Acl> ACL =
      List.of(
          Acl.OPEN,
          new Acl(Acl.READ, "world", "anyone"),
          new Acl(Acl.ALL, "auth", ""),
          new Acl(Acl.ALL, "digest", "user:hash"),
          new Acl(Acl.READ | Acl.CREATE, "digest", "other:hash"),
          new Acl(Acl.ALL, "ip", "10.0.0.0/8"),
          new Acl(Acl.ALL, "", ""));

  private final RandomGenerator random;

  /// The attachments of the sessions.
  private final TreeMap<Long, Long> sessions = new TreeMap<>();

  private long time = 1_000;

  public RandomTreeCommands(RandomGenerator random) {
    this.random = random;
  }

  /// The time of the last command.
  public long time() {
    return time;
  }

  /// Must be told the result of each command.
  public void executed(Command command, KvResult result) {
    if (result instanceof KvResponse.AttachTreeSession(_, var attachment)) {
      sessions.put(((Command.AttachTreeSession) command).session(), attachment);
    }
    if (command instanceof Command.RevokeLease(var session)) {
      sessions.remove(session);
    }
  }

  /// @param revision the present one
  public Command next(long revision) {
    time += random.nextInt(3);
    long session = 1 + random.nextInt(3);
    return switch (random.nextInt(30)) {
      case 0, 1 -> attach(session, !sessions.containsKey(session));
      case 2 -> attach(session, random.nextBoolean());
      case 3 -> new Command.RevokeLease(session);
      case 4, 5 ->
          new Command.DeleteUnusedNodes(
              IntStream.range(0, 20)
                  .mapToObj(_ -> new UnusedNode(path(), revision - random.nextInt(20)))
                  .toList());
      default -> change(session);
    };
  }

  private Command attach(long session, boolean isNew) {
    Bytes password = random.nextInt(8) == 0 ? Bytes.EMPTY : PASSWORD;
    return new Command.AttachTreeSession(session, password, 5 + random.nextInt(5), isNew);
  }

  private Command change(long session) {
    long attachment = sessions.getOrDefault(session, 7L) - (random.nextInt(20) == 0 ? 1 : 0);
    List<Identity> identities = IDENTITIES.stream().filter(_ -> random.nextInt(3) > 0).toList();
    List<TreeRequest> requests = new ArrayList<>();
    for (int i = random.nextInt(4); i >= 0; i--) {
      int changes = random.nextInt(4) == 0 ? random.nextInt(6) : 1;
      requests.add(new TreeRequest(IntStream.range(0, changes).mapToObj(_ -> change()).toList()));
    }
    return new Command.ChangeTree(session, attachment, time, identities, requests, session > 1);
  }

  private TreeChange change() {
    int version = random.nextInt(3) == 0 ? random.nextInt(3) : TreeChange.ANY_VERSION;
    return switch (random.nextInt(12)) {
      case 0, 1, 2 -> new TreeChange.Delete(path(), version);
      case 3, 4 -> new TreeChange.SetData(path(), data(), version);
      case 5 -> new TreeChange.SetAcl(path(), acl(), version);
      case 6 -> new TreeChange.Check(path(), version);
      default -> {
        TreeChange.Mode[] modes = TreeChange.Mode.values();
        TreeChange.Mode mode =
            random.nextBoolean() ? TreeChange.Mode.PERSISTENT : modes[random.nextInt(modes.length)];
        String path = path() + (mode.isSequential() && random.nextBoolean() ? "/" : "");
        yield new TreeChange.Create(path, data(), acl(), mode, random.nextInt(10));
      }
    };
  }

  private Optional<Bytes> data() {
    return random.nextInt(4) == 0
        ? Optional.empty()
        : Optional.of(Bytes.wrap(new byte[random.nextInt(40)]));
  }

  private List<Acl> acl() {
    return random.nextInt(4) > 0
        ? List.of(Acl.OPEN)
        : ACL.stream().filter(_ -> random.nextInt(6) == 0).toList();
  }

  /// A path that may have a node.
  public String path() {
    if (random.nextInt(20) == 0) {
      return ODD_PATHS.get(random.nextInt(ODD_PATHS.size()));
    }
    StringBuilder path = new StringBuilder();
    for (int i = random.nextInt(3); i >= 0; i--) {
      path.append('/').append(NAMES.get(random.nextInt(NAMES.size())));
    }
    return path.toString();
  }
}
