package io.quorate.server.start;

import static java.util.stream.Collectors.joining;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import io.quorate.backup.EtcdBackup;
import io.quorate.backup.EtcdDirectory;
import io.quorate.runtime.recovery.NewNode;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.flags.InitialCluster;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.members.identity.RestoredFrom;
import io.quorate.server.recovery.restore.LogReplay;
import io.quorate.server.recovery.restore.Restore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a server start in a data directory of etcd, as etcd's runbooks do after `etcdutl snapshot
/// restore`. The first start copies `member` to the server's own log, and then moves it aside
/// ([EtcdFence]).
///
/// [RestoredFrom] has the stamp of what was imported. If a `member` with another stamp appears,
/// etcd has run here or was restored again, and the operator has to choose between the two states.
public final class EtcdImport {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdImport.class);

  private final ServerOptions options;
  private final Path member;

  private EtcdImport(ServerOptions options) {
    this.options = options;
    this.member = options.dataFolder().resolve("member");
  }

  /// Whether the data directory has files of etcd.
  public static boolean hasSource(ServerOptions options) {
    return Files.isDirectory(new EtcdImport(options).member);
  }

  /// Imports etcd's data, unless there are none or that was done before.
  ///
  /// @throws FlagException if the start could lose data
  static void runIfDue(ServerOptions options) throws IOException {
    requireRestoredLog(options);
    if (hasSource(options)) {
      new EtcdImport(options).runIfDue();
    }
    if (Files.exists(options.dataFolder().resolve(RestoredFrom.FILE))) {
      EtcdFence.ensure(new EtcdImport(options).member, options.logFolder());
    }
  }

  /// Without its log, a restored server would begin an empty cluster, or go back to the state of
  /// the import. Only one that replaces a member may start like that.
  private static void requireRestoredLog(ServerOptions options) {
    Path record = options.dataFolder().resolve(RestoredFrom.FILE);
    boolean joins =
        options.initialClusterState() == ServerOptions.InitialClusterState.EXISTING
            && !hasSource(options);
    if (Files.exists(record)
        && !joins
        && !NewNode.isUnfinished(options.logFolder())
        && !ServerNode.hasData(options)) {
      throw new FlagException(
          "%s was restored before, and its log, which has all later writes, is not in %s. Check --wal-dir, or delete %s to start without these writes"
              .formatted(options.dataFolder(), options.logFolder(), record));
    }
    Path kept = options.dataFolder().resolve(EtcdFence.KEPT);
    if (Files.exists(kept) && !joins && !hasSource(options) && !ServerNode.hasData(options)) {
      throw new FlagException(
          "%s has data of etcd, and this server has none. To import them again, replace the file member with that directory; to begin empty, move it away"
              .formatted(kept));
    }
  }

  private void runIfDue() throws IOException {
    Path log = options.logFolder();
    String origin = "etcd's directory member, stamp " + EtcdDirectory.stamp(options.dataFolder());

    if (NewNode.isUnfinished(log) || !ServerNode.hasData(options)) {
      run(origin);
      return;
    }
    if (RestoredFrom.read(options.dataFolder())
        .filter(from -> from.file().equals(origin))
        .isEmpty()) {
      throw new FlagException(
          "%s has data of etcd that this server has not imported, and %s has the server's own data. Move away the first to continue with the server's data, or the second and %s to import etcd's"
              .formatted(member, log, RestoredFrom.FILE));
    }
  }

  private void run(String origin) throws IOException {
    Path theirs = member.resolve("wal");
    if (Files.exists(theirs)
        && Files.exists(options.logFolder())
        && Files.isSameFile(theirs, options.logFolder())) {
      throw new FlagException(
          "%s is etcd's write-ahead log, which has its last writes: keep it, and name a new directory in --wal-dir"
              .formatted(options.logFolder()));
    }
    try (EtcdDirectory directory = EtcdDirectory.open(options.dataFolder())) {
      ServerOptions founder = options.withCluster(founders(directory));
      EtcdBackup database = directory.database();
      LOG.info("importing the data of etcd from {}", member);
      Restore.Result result =
          new Restore(
                  Optional.of(database),
                  Optional.of(new LogReplay(directory.log(), database.alarms())),
                  Map.of(),
                  founder,
                  addedRevisions(),
                  _ -> {})
              .runBeside(origin);
      directory.log().unsupported().forEach(each -> LOG.warn("not imported: {}", each));
      LOG.info(
          "imported {} keys, {} leases and {} users at revision {}, for a cluster of {}",
          result.keys(),
          result.leases(),
          result.users(),
          result.revision(),
          String.join(", ", founder.cluster().members().keySet()));
    }
  }

  /// An import is usually a move, which loses no write.
  private long addedRevisions() {
    return options.forcesNewCluster() && options.bump().isGiven() ? options.bump().count() : 0;
  }

  /// As in etcd, the members are those of the directory, whatever `--initial-cluster` says. Their
  /// ids become the token, because they differ with the token of the restore.
  private InitialCluster founders(EtcdDirectory directory) throws IOException {
    List<EtcdMember> members = new ArrayList<>();
    for (String json : directory.members()) {
      members.add(EtcdMember.parse(json));
    }
    String token = members.stream().map(EtcdMember::id).collect(joining(",", "etcd ", ""));
    if (members.size() == 1 || options.forcesNewCluster()) {
      return InitialCluster.alone(token, options.name(), options.addresses().advertisePeers());
    }
    if (directory.log().hasRun() || members.isEmpty()) {
      throw new FlagException(
          "%s belongs to a member of an etcd cluster, which this server cannot join. Stop all members. Then start the one with the highest revision with --force-new-cluster and add the others again, or restore the same snapshot on each"
              .formatted(member));
    }
    String list =
        members.stream()
            .flatMap(each -> each.peerUrls().stream().map(url -> each.name() + "=" + url))
            .collect(joining(","));
    InitialCluster restored = InitialCluster.parse(token, list);
    List<HttpUrl> own = options.addresses().advertisePeers().stream().sorted().toList();
    if (!own.equals(restored.members().get(options.name()))) {
      throw new FlagException(
          "%s was restored for the members %s; set --name and --initial-advertise-peer-urls to one of them"
              .formatted(member, list));
    }
    return restored;
  }

  private record EtcdMember(String id, String name, List<String> peerUrls) {
    static EtcdMember parse(String json) throws IOException {
      Struct.Builder fields = Struct.newBuilder();
      JsonFormat.parser().merge(json, fields);
      Value none = Value.getDefaultInstance();
      return new EtcdMember(
          Double.toHexString(fields.getFieldsOrDefault("id", none).getNumberValue()),
          fields.getFieldsOrDefault("name", none).getStringValue(),
          fields.getFieldsOrDefault("peerURLs", none).getListValue().getValuesList().stream()
              .map(Value::getStringValue)
              .toList());
    }
  }
}
