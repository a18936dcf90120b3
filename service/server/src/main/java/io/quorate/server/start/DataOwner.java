package io.quorate.server.start;

import io.quorate.bytes.system.DurableFiles;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.recovery.ReadOnlyNode;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.flags.Reason;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.keyspace.Keyspaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a server from starting with the data of another member. Its peers could not reach it, and
/// with a copy of the data two servers would vote under one id.
///
/// The data belong to a server that has the member's name or one of its peer addresses, so an
/// operator can change either. The member list in the log has both. A text file next to the log has
/// the id and the name of the last start, so that an ordinary start does not read the log twice.
public final class DataOwner {
  public static final String FILE = "member.txt";

  private static final Logger LOG = LoggerFactory.getLogger(DataOwner.class);

  private final ServerOptions options;
  private final NodeId id;
  private final Path file;

  /// @param id that of the log
  public DataOwner(ServerOptions options, NodeId id) {
    this.options = options;
    this.id = id;
    this.file = options.logFolder().resolve(FILE);
  }

  /// To be called before the node is opened, because a rebuild of its disk speaks to the peers.
  ///
  /// @throws FlagException if the log is that of another member
  public void check() {
    boolean isThisFounder =
        Objects.equals(options.ids().memberIds().get(options.name()), id.value());
    if (!isThisFounder && !isRecorded()) {
      check(storedMembers());
    }
  }

  /// The data of a cluster's only member may run anywhere, as etcd's runbooks for a restore expect.
  public void check(List<Member> members) {
    Optional<Member> owner = members.stream().filter(each -> each.id() == id.value()).findFirst();
    if (owner.isPresent() && (members.size() == 1 || matchesFlags(owner.get()))) {
      return;
    }
    // A member that was restored or added has no name until its first start.
    Optional<String> name =
        recordedName().or(() -> owner.filter(Member::hasStarted).map(Member::name));
    if (name.isPresent() || (owner.isPresent() && members.stream().anyMatch(this::matchesFlags))) {
      throw new FlagException(
          "%s has the data of member %s%s, but --name is %s and --initial-advertise-peer-urls is %s: start each member with its own volume or --data-dir; if it has lost that, use 'quorate rejoin'. To rename and move a member, change its name and its peer URLs in separate starts"
              .formatted(
                  options.logFolder(),
                  name.orElse(id.toString()),
                  owner.map(known -> " at " + String.join(",", known.peerUrls())).orElse(""),
                  options.name(),
                  String.join(",", HttpUrl.texts(options.addresses().advertisePeers()))));
    }
  }

  /// To be called while the node holds the lock of its directory. A server must start on a full
  /// disk, so a failure is only logged.
  public void record() {
    if (!isRecorded()) {
      try {
        DurableFiles.replace(file, List.of(id.toString(), options.name()));
      } catch (IOException e) {
        LOG.warn("cannot write {}, so the next start takes longer: {}", file, Reason.of(e));
      }
    }
  }

  private boolean matchesFlags(Member member) {
    return member.name().equals(options.name())
        || !Collections.disjoint(
            member.peerAddresses(), HttpUrl.hostPorts(options.addresses().advertisePeers()));
  }

  private boolean isRecorded() {
    return recordedName().equals(Optional.of(options.name()));
  }

  /// Empty if the file is missing, unreadable, or left over from another log.
  private Optional<String> recordedName() {
    try {
      return Optional.of(Files.readAllLines(file))
          .filter(lines -> lines.size() == 2 && lines.getFirst().equals(id.toString()))
          .map(List::getLast);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Empty if the log has none yet, or cannot be read. The node then repairs or reports that.
  private List<Member> storedMembers() {
    Path log = options.logFolder();
    try (ReadOnlyNode node = ReadOnlyNode.open(log, log)) {
      ClusterState state = new ClusterState();
      if (node.extent(Keyspaces.CLUSTER_GROUP).isPresent()) {
        node.replay(Keyspaces.CLUSTER_GROUP, state, List.of());
      }
      return state.members();
    } catch (IOException | RuntimeException e) {
      LOG.warn("cannot read the members in {} to check whose data it has: {}", log, e.getMessage());
      return List.of();
    }
  }
}
