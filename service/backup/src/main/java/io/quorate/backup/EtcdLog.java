package io.quorate.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import io.quorate.api.etcd.AlarmRequest;
import io.quorate.api.etcd.AuthDisableRequest;
import io.quorate.api.etcd.AuthEnableRequest;
import io.quorate.api.etcd.AuthRoleAddRequest;
import io.quorate.api.etcd.AuthRoleDeleteRequest;
import io.quorate.api.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.api.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserChangePasswordRequest;
import io.quorate.api.etcd.AuthUserDeleteRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.api.etcd.AuthUserRevokeRoleRequest;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.TxnRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The end of an etcd server's write-ahead log: the entries that its database does not have yet.
///
/// Entries that a later leader has replaced are left out. The last entries may not have been
/// committed when the server ended, but it may also have acknowledged them without writing that
/// down. So all of them belong to its state, as they do for a server that starts again alone.
public final class EtcdLog {
  private static final int ENTRY_TYPE = 1;
  private static final int ENTRY_TERM = 2;
  private static final int ENTRY_INDEX = 3;
  private static final int ENTRY_DATA = 4;
  private static final int STATE_TERM = 1;
  private static final int STATE_COMMIT = 3;

  /// In an entry, the type of those that do not change the members.
  private static final long REQUEST = 0;

  /// In a change of the members, the new member as JSON.
  private static final int CHANGE_CONTEXT = 4;

  // In the message `InternalRaftRequest`, which has one request in a field of its own.
  private static final int ID = 1;
  private static final int V2 = 2;
  private static final int HEADER = 100;

  private static final Map<Integer, Parser<? extends MessageLite>> CHANGES =
      Map.ofEntries(
          Map.entry(4, PutRequest.parser()),
          Map.entry(5, DeleteRangeRequest.parser()),
          Map.entry(6, TxnRequest.parser()),
          Map.entry(7, CompactionRequest.parser()),
          Map.entry(8, LeaseGrantRequest.parser()),
          Map.entry(9, LeaseRevokeRequest.parser()),
          Map.entry(10, AlarmRequest.parser()),
          Map.entry(1000, AuthEnableRequest.parser()),
          Map.entry(1011, AuthDisableRequest.parser()),
          Map.entry(1100, AuthUserAddRequest.parser()),
          Map.entry(1101, AuthUserDeleteRequest.parser()),
          Map.entry(1103, AuthUserChangePasswordRequest.parser()),
          Map.entry(1104, AuthUserGrantRoleRequest.parser()),
          Map.entry(1105, AuthUserRevokeRoleRequest.parser()),
          Map.entry(1200, AuthRoleAddRequest.parser()),
          Map.entry(1201, AuthRoleDeleteRequest.parser()),
          Map.entry(1203, AuthRoleGrantPermissionRequest.parser()),
          Map.entry(1204, AuthRoleRevokePermissionRequest.parser()));

  /// Requests that read, log in, tell how long leases still live, or concern the cluster's members
  /// and versions. A restored cluster has its own of these.
  private static final Set<Integer> IRRELEVANT =
      Set.of(ID, HEADER, 3, 11, 1012, 1013, 1102, 1106, 1107, 1202, 1300, 1301, 1302, 9900);

  // In the requests of the API v2, which servers up to 3.5 also use for their own data.
  private static final Set<String> V2_CHANGES = Set.of("PUT", "POST", "DELETE");
  private static final Set<String> V2_READS = Set.of("GET", "QGET", "SYNC");
  private static final int V2_METHOD = 2;
  private static final int V2_PATH = 3;
  private static final String V2_KEYS = "/1/";

  private final long first;
  private final List<Place> entries = new ArrayList<>();
  private final Set<String> unsupported = new TreeSet<>();
  private final List<String> founders = new ArrayList<>();
  private long committed;
  private long term;

  private record Place(Path file, long position) {}

  /// Receives the requests of a log in order.
  @FunctionalInterface
  public interface Visitor {
    void visit(LoggedRequest request) throws IOException;
  }

  private EtcdLog(long applied) {
    this.first = applied + 1;
    this.committed = applied;
  }

  /// @param files of the log in order
  /// @param applied the index of the last entry that is in the database
  /// @throws InvalidBackupException if entries are damaged or missing
  static EtcdLog read(List<Path> files, long applied) throws IOException {
    EtcdLog log = new EtcdLog(applied);
    try (LogRecords records = new LogRecords(files)) {
      for (var record = records.next(); record != null; record = records.next()) {
        if (record.type() == LogRecords.ENTRY) {
          log.add(record);
        } else if (record.type() == LogRecords.STATE) {
          UnknownFieldSet state = UnknownFieldSet.parseFrom(record.data());
          log.committed = number(state, STATE_COMMIT);
          log.term = number(state, STATE_TERM);
        }
      }
    }
    return log;
  }

  private void add(LogRecords.LogRecord record) throws IOException {
    UnknownFieldSet entry = UnknownFieldSet.parseFrom(record.data());
    if (number(entry, ENTRY_TERM) == 1 && number(entry, ENTRY_TYPE) != REQUEST) {
      founders.add(
          bytes(UnknownFieldSet.parseFrom(bytes(entry, ENTRY_DATA)), CHANGE_CONTEXT)
              .toStringUtf8());
    }
    long index = number(entry, ENTRY_INDEX);
    long next = first + entries.size();
    if (index > next) {
      throw new InvalidBackupException(
          record.file(),
          "the write-ahead log lacks the entries from %d to %d, which are not in the database"
              .formatted(next, index - 1));
    }
    if (index >= first) {
      // A new leader has replaced this entry and all later ones.
      entries.subList((int) (index - first), entries.size()).clear();
      entries.add(new Place(record.file(), record.position()));
    }
  }

  /// Whether the server has taken part in an election. A restored directory begins with term 1.
  public boolean hasRun() {
    return term > 1;
  }

  /// The members with which the log begins, each as etcd's JSON. Empty if that part was not read.
  List<String> founders() {
    return List.copyOf(founders);
  }

  /// The number of entries.
  public int size() {
    return entries.size();
  }

  /// How many of them the server may not have known to be committed.
  public int uncommitted() {
    return Math.clamp(first + entries.size() - 1 - committed, 0, entries.size());
  }

  /// Passes all requests that change something. Reads them from the files one at a time.
  public void forEach(Visitor visitor) throws IOException {
    for (Place place : entries) {
      ByteString data = LogRecords.at(place.file, place.position).data();
      UnknownFieldSet entry = UnknownFieldSet.parseFrom(data);
      ByteString request = bytes(entry, ENTRY_DATA);
      if (number(entry, ENTRY_TYPE) == REQUEST && !request.isEmpty()) {
        visit(request, visitor);
      }
    }
  }

  /// What [#forEach] has left out although it changed something.
  public Set<String> unsupported() {
    return Set.copyOf(unsupported);
  }

  private void visit(ByteString request, Visitor visitor) throws IOException {
    if (isV2(request)) {
      addV2(request);
      return;
    }
    UnknownFieldSet fields = UnknownFieldSet.parseFrom(request);
    UnknownFieldSet header = UnknownFieldSet.parseFrom(bytes(fields, HEADER));
    for (int field : fields.asMap().keySet()) {
      Parser<? extends MessageLite> parser = CHANGES.get(field);
      if (parser != null) {
        visitor.visit(
            new LoggedRequest(
                Math.max(number(fields, ID), number(header, 1)),
                bytes(header, 2).toStringUtf8(),
                number(header, 3),
                parser.parseFrom(bytes(fields, field))));
      } else if (field == V2) {
        addV2(bytes(fields, V2));
      } else if (!IRRELEVANT.contains(field)) {
        unsupported.add("a request of an unknown kind (%d)".formatted(field));
      }
    }
  }

  /// Whether an entry is a request of the API v2, without a message around it. The second field of
  /// such a request is its method.
  private static boolean isV2(ByteString request) throws IOException {
    CodedInputStream in = request.newCodedInput();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == V2_METHOD) {
        String method = in.readBytes().toStringUtf8();
        return V2_CHANGES.contains(method) || V2_READS.contains(method);
      }
      in.skipField(tag);
    }
    return false;
  }

  private void addV2(ByteString request) throws IOException {
    UnknownFieldSet fields = UnknownFieldSet.parseFrom(request);
    String path = bytes(fields, V2_PATH).toStringUtf8();
    if (V2_CHANGES.contains(bytes(fields, V2_METHOD).toStringUtf8()) && path.startsWith(V2_KEYS)) {
      unsupported.add("the key %s of the API v2".formatted(path.substring(V2_KEYS.length() - 1)));
    }
  }

  private static long number(UnknownFieldSet message, int field) {
    List<Long> values = message.getField(field).getVarintList();
    return values.isEmpty() ? 0 : values.getLast();
  }

  private static ByteString bytes(UnknownFieldSet message, int field) {
    List<ByteString> values = message.getField(field).getLengthDelimitedList();
    return values.isEmpty() ? ByteString.EMPTY : values.getLast();
  }
}
