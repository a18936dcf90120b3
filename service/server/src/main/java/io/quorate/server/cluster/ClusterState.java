package io.quorate.server.cluster;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.runtime.StateFiles;
import io.quorate.runtime.StateMachine;
import io.quorate.server.auth.AuthAnswer;
import io.quorate.server.auth.AuthCommand;
import io.quorate.server.auth.AuthFormat;
import io.quorate.server.auth.AuthState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/// Replicated state machine for the members, keyspaces, users and alarms of a cluster. It has its
/// own group and is authoritative for all groups: for which groups exist, and for their members.
/// Both are in one state machine, so a joining server learns of them together and in the order of
/// their changes.
///
/// Earlier releases do not know users and alarms. So a snapshot has their format as long as there
/// was never a user, and no alarm is active.
public final class ClusterState implements StateMachine<ClusterAnswer> {
  /// The format of snapshots with users and alarms.
  private static final int VERSION_WITH_USERS = 5;

  /// Where the log of a restored cluster begins.
  public static final long FIRST_INDEX = 1;

  /// Read by any thread, like the following fields.
  private volatile MemberList memberList = MemberList.EMPTY;

  private volatile Catalogue catalogue = Catalogue.EMPTY;
  private volatile AlarmList alarms = AlarmList.EMPTY;
  private volatile AuthState auth = AuthState.INITIAL;

  /// Owned by the node's thread, like the following field.
  private Runnable snapshotRequest = () -> {};

  private long usersChangedAt;

  public ClusterState() {}

  /// The state with which a restored cluster begins.
  public ClusterState(List<Member> founders, AuthState users, Catalogue keyspaces) {
    memberList = memberList.after(new MemberCommand.FoundCluster(founders), FIRST_INDEX);
    auth = users;
    catalogue = keyspaces;
  }

  /// All members, sorted by id. Empty until this replica has received them. Thread-safe.
  public List<Member> members() {
    return memberList.members();
  }

  /// Returns the same instance until the members change.
  MemberList memberList() {
    return memberList;
  }

  /// Returns the same instance until the keyspaces change.
  public Catalogue catalogue() {
    return catalogue;
  }

  /// The active alarms. Thread-safe.
  public AlarmList alarms() {
    return alarms;
  }

  /// The users and roles. Returns the same instance until they change. Thread-safe.
  public AuthState auth() {
    return auth;
  }

  /// The index of the last command that has changed users or roles since this server started, or 0.
  /// To be called on the node's thread.
  public long usersChangedAt() {
    return usersChangedAt;
  }

  /// Asks the node to take a snapshot of this state soon. To be called on the node's thread.
  public void requestSnapshot() {
    snapshotRequest.run();
  }

  /// Whether a member of an earlier release could not read a snapshot of this state.
  public boolean hasUsersOrAlarms() {
    return !auth.isUnused() || !alarms.equals(AlarmList.EMPTY);
  }

  /// This state has no files, and only requests snapshots.
  @Override
  public void useFiles(StateFiles files) {
    snapshotRequest = files::requestSnapshot;
  }

  @Override
  public ClusterAnswer apply(long index, Bytes command) {
    try {
      return switch (ClusterCommand.decode(command)) {
        case MemberCommand about -> apply(index, about);
        case KeyspaceCommand about -> apply(about);
        case AuthCommand about -> apply(index, about);
        case AlarmCommand about -> apply(about);
      };
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the command at index " + index, e);
    }
  }

  /// The end of an alarm, and of a keyspace.
  @Override
  public boolean freesSpace(Bytes command) {
    try {
      ClusterCommand decoded = ClusterCommand.decode(command);
      return decoded instanceof KeyspaceCommand.Drop
          || (decoded instanceof AlarmCommand alarm && !alarm.active());
    } catch (IOException _) {
      return false;
    }
  }

  /// Checksum of the snapshot data, which is small and changes rarely. Java hash codes are
  /// unsuitable, because those of enum constants differ between processes.
  @Override
  public long fingerprint(ClusterAnswer result) {
    CRC32C sum = new CRC32C();
    try {
      view().writeTo(new CheckedOutputStream(OutputStream.nullOutputStream(), sum));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return sum.getValue();
  }

  private MemberAnswer apply(long index, MemberCommand command) {
    Optional<MemberAnswer.Refusal> refusal = memberList.refusal(command);
    if (refusal.isPresent()) {
      return refusal.get();
    }
    memberList = memberList.after(command, index);
    return new MemberAnswer.Members(memberList.members());
  }

  private KeyspaceAnswer apply(KeyspaceCommand command) {
    if (command instanceof KeyspaceCommand.Create create
        && create.checked()
        && !create.founders().voters().stream()
            .allMatch(founder -> memberList.byId().containsKey(founder.value()))) {
      return KeyspaceAnswer.Refusal.FOUNDERS_CHANGED;
    }
    Optional<KeyspaceAnswer.Refusal> refusal = catalogue.refusal(command);
    if (refusal.isPresent()) {
      return refusal.get();
    }
    KeyspaceEntry subject = catalogue.subject(command);
    catalogue = catalogue.after(command);
    return new KeyspaceAnswer.Changed(subject);
  }

  private AuthAnswer apply(long index, AuthCommand command) {
    AuthState before = auth;
    Optional<AuthAnswer.Refusal> refusal = before.refusal(command);
    if (refusal.isPresent()) {
      return refusal.get();
    }
    auth = before.after(command);
    usersChangedAt = index;
    return new AuthAnswer.Changed(before.isRestrictedBy(command));
  }

  private AlarmAnswer apply(AlarmCommand command) {
    AlarmList before = alarms;
    alarms = before.after(command);
    return new AlarmAnswer(alarms, !alarms.equals(before));
  }

  @Override
  public View view() {
    MemberList now = memberList;
    Catalogue keyspaces = catalogue;
    AlarmList activeAlarms = alarms;
    AuthState users = auth;
    boolean isForAll = !hasUsersOrAlarms();
    return stream -> {
      Encoder out = new Encoder();
      out.u8(isForAll ? MemberFormat.VERSION : VERSION_WITH_USERS).u64(now.version());
      MemberFormat.writeMembers(now.members(), out);
      out.u32(now.removed().size());
      for (long id : now.removed()) {
        out.u64(id);
      }
      out.u64(keyspaces.lastGroup()).u32(keyspaces.byName().size());
      for (KeyspaceEntry entry : keyspaces.entries()) {
        out.text(entry.name()).u64(entry.group());
        KeyspaceCommand.writeFounders(entry.founders(), out);
        out.u8(KeyspaceCommand.number(entry.engine())).u64(entry.quota().number());
      }
      if (!isForAll) {
        activeAlarms.writeTo(out);
        AuthFormat.write(users, out);
      }
      out.writeTo(stream);
    };
  }

  @Override
  public Runnable load(InputStream stream) throws IOException {
    Decoder<IOException> in = Decoder.of(stream);
    int format = in.u8();
    if (format != MemberFormat.VERSION && format != VERSION_WITH_USERS) {
      throw new IOException(
          "unknown format version %d, expected at most %d".formatted(format, VERSION_WITH_USERS));
    }
    long version = in.u64();
    SortedMap<Long, Member> members = new TreeMap<>(Long::compareUnsigned);
    MemberFormat.readMembers(in).forEach(member -> members.put(member.id(), member));
    SortedSet<Long> removed = new TreeSet<>(Long::compareUnsigned);
    for (int count = in.u32(); count > 0; count--) {
      removed.add(in.u64());
    }
    MemberList loadedMembers = new MemberList(members, removed, version);
    Catalogue loadedCatalogue = readCatalogue(in);
    boolean hasUsers = format == VERSION_WITH_USERS;
    AlarmList loadedAlarms = hasUsers ? AlarmList.read(in) : AlarmList.EMPTY;
    AuthState loadedAuth = hasUsers ? AuthFormat.read(in) : AuthState.INITIAL;
    return () -> {
      memberList = loadedMembers;
      catalogue = loadedCatalogue;
      alarms = loadedAlarms;
      auth = loadedAuth;
    };
  }

  private static Catalogue readCatalogue(Decoder<IOException> in) throws IOException {
    long lastGroup = in.u64();
    SortedMap<String, KeyspaceEntry> byName = new TreeMap<>();
    for (int count = in.u32(); count > 0; count--) {
      KeyspaceEntry entry =
          new KeyspaceEntry(
              in.text(),
              in.u64(),
              KeyspaceCommand.readFounders(in),
              KeyspaceCommand.engine(in.u8()),
              Quota.of(in.u64()));
      byName.put(entry.name(), entry);
    }
    return new Catalogue(byName, lastGroup);
  }
}
