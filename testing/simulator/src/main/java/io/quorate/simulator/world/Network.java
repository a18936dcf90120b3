package io.quorate.simulator.world;

import io.quorate.bytes.Parcel;
import io.quorate.net.FrameCodec;
import io.quorate.net.ProtocolViolation;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.simulator.event.EventQueue;
import io.quorate.simulator.event.Link;
import io.quorate.simulator.event.LinkState;
import io.quorate.simulator.event.NetworkConditions;
import io.quorate.simulator.event.Trace;
import io.quorate.simulator.event.TraceEvent.Kind;
import io.quorate.simulator.event.Transport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Connects the machines of a cluster and carries frames between them.
///
/// There is one connection in each direction. It opens when both ends have admitted each other. It
/// closes when the process at either end exits, or when a frame arrives corrupted. The production
/// codec detects corruption, as it does all other errors in frames.
///
/// Frames in flight may still arrive after their connection has closed, even at the next process of
/// the receiving machine. A real connection would not deliver them, so this is a stricter test.
/// They are lost if the receiver has a new disk, because no peer has connected to it yet.
///
/// A frame can also be lost while its connection stays open, which TCP rules out. Protocols have to
/// cope with that. Only the exchange of versions relies on TCP: no message of it is repeated on the
/// same connection. So a connection that loses a part of it closes.
public final class Network {
  private static final long REDIAL_NANOS = 50_000_000;
  private static final int FRAME_BYTES_MAX = 64 << 20;

  /// A frame in flight, encoded as in production.
  ///
  /// @param incarnation the receiver's, when the frame was sent
  /// @param messages the decoded content
  @SuppressWarnings("ArrayRecordComponent") // frames are not compared
  private record Frame(long sent, long incarnation, byte[] bytes, List<PeerMessage> messages) {
    int checksum() {
      return ByteBuffer.wrap(bytes).getInt(4);
    }
  }

  private final EventQueue queue;
  private final Trace trace;
  private final RandomGenerator random;
  private final Observers observer;
  private final Transport transport;
  private final FrameCodec codec = new FrameCodec(FRAME_BYTES_MAX);
  private final List<Connection> connections = new ArrayList<>();

  /// The same connections by the numbers of both machines, for a fast lookup with each frame.
  private @Nullable Connection[][] byNumbers = {};

  private boolean dropFramesOfClosedConnections;
  private long sentMessages;
  private Consumer<PeerMessage> listener = _ -> {};

  Network(EventQueue queue, Trace trace, RandomGenerator random, Observers observer) {
    this.queue = queue;
    this.trace = trace;
    this.random = random;
    this.observer = observer;
    this.transport = new Transport(queue, random, NetworkConditions.NORMAL);
  }

  /// Creates the links between all machines.
  void linkAll(List<Machine> machines) {
    int numbers = machines.size() + 1;
    byNumbers = new Connection[numbers][numbers];
    for (Machine from : machines) {
      for (Machine to : machines) {
        if (from != to) {
          Connection connection = new Connection(from, to);
          connections.add(connection);
          byNumbers[number(from.id())][number(to.id())] = connection;
        }
      }
    }
  }

  Connection connection(Link link) {
    return connection(link.from(), link.to());
  }

  private Connection connection(NodeId from, NodeId to) {
    return Objects.requireNonNull(byNumbers[number(from)][number(to)]);
  }

  private static int number(NodeId id) {
    return Math.toIntExact(id.value());
  }

  private List<Connection> connectionsOf(Machine machine) {
    return connections.stream()
        .filter(connection -> connection.from() == machine || connection.to() == machine)
        .toList();
  }

  // ---- faults

  /// Applies to all links.
  public void setConditions(NetworkConditions next) {
    transport.setConditions(next);
  }

  /// From now on, frames in flight are lost when their connection closes, as on a real network.
  /// Measurements use this; tests use the stricter default.
  public void dropFramesOfClosedConnections() {
    dropFramesOfClosedConnections = true;
  }

  /// Loses everything that is sent this way until [#restore] has been called as often. Connections
  /// stay open, except those that lose a [PeerMessage.Version].
  public void cut(Link link) {
    connection(link).cut();
  }

  public void restore(Link link) {
    connection(link).restore();
  }

  /// Loses this fraction of the frames that are sent this way from now on.
  public void setLoss(Link link, double fraction) {
    connection(link).setLoss(fraction);
  }

  /// Delays everything that is sent this way from now on; 0 ends the delay.
  public void setExtraDelay(Link link, long nanos) {
    connection(link).setExtraDelay(nanos);
  }

  /// Closes a machine's connections and dials again.
  public void resetConnections(Machine machine) {
    disconnect(machine);
    connect(machine);
  }

  /// Ends all faults of all links.
  public void heal() {
    connections.forEach(LinkState::heal);
    transport.setConditions(NetworkConditions.NORMAL);
  }

  /// Whether every other machine has accepted a connection from this one at some time.
  boolean isKnownToAll(Machine machine) {
    return connections.stream()
        .allMatch(connection -> connection.from() != machine || connection.wasAccepted());
  }

  /// All machines have new disks.
  void forgetAll() {
    connections.forEach(Connection::forget);
  }

  // ---- connections

  /// Dials from and to a machine whose process has started or whose connections were reset.
  void connect(Machine machine) {
    connectionsOf(machine).forEach(this::dial);
  }

  /// Closes a machine's connections. The operating systems report this to both ends.
  void disconnect(Machine machine) {
    connectionsOf(machine).forEach(this::close);
  }

  /// Closes the connections of a machine that has lost power. Its peers are not informed.
  void disconnectSilently(Machine machine) {
    connectionsOf(machine).forEach(Connection::close);
  }

  /// Closes the connections between two machines in both directions. Only the sender notices it.
  public void disconnectSender(Link link) {
    if (connection(link).isOpen()) {
      connection(link).close();
      connection(link.reverse()).close();
      connection(link).from().process().ifPresent(process -> process.disconnected(link.to()));
    }
  }

  private void close(Connection connection) {
    if (connection.isOpen()) {
      connection.close();
      Machine from = connection.from();
      Machine to = connection.to();
      if (!connection.isCut()) {
        to.process().ifPresent(process -> process.disconnected(from.id()));
      }
      if (!connection(connection.link().reverse()).isCut()) {
        from.process().ifPresent(process -> process.disconnected(to.id()));
      }
    }
  }

  private void dial(Connection connection) {
    Optional<SimulatedProcess> caller = connection.from().process();
    Optional<SimulatedProcess> called = connection.to().process();
    if (connection.isOpen() || caller.isEmpty() || called.isEmpty()) {
      return;
    }
    if (!connection.isCut() && !connection(connection.link().reverse()).isCut()) {
      admit(
          connection.to(), called.get(), caller.get(), () -> accepted(connection, caller, called));
    }
    connection.countAttempt();
    dialLater(connection);
  }

  /// Dials after a while, unless that was done meanwhile.
  private void dialLater(Connection connection) {
    long attempts = connection.attempts();
    queue.after(
        REDIAL_NANOS,
        () -> {
          if (connection.attempts() == attempts) {
            dial(connection);
          }
        });
  }

  /// The called process has admitted the caller. The caller checks the called process as well.
  private void accepted(
      Connection connection, Optional<SimulatedProcess> caller, Optional<SimulatedProcess> called) {
    connection.accept();
    admit(
        connection.from(),
        caller.orElseThrow(),
        called.orElseThrow(),
        () -> {
          if (isBetween(connection, caller, called)) {
            connection.open();
            caller.orElseThrow().connected(connection.to().id());
          }
        });
  }

  private static boolean isBetween(
      Connection connection, Optional<SimulatedProcess> caller, Optional<SimulatedProcess> called) {
    return connection.from().process().equals(caller) && connection.to().process().equals(called);
  }

  /// Asks the process on a machine whether it speaks with a peer.
  private void admit(
      Machine machine, SimulatedProcess process, SimulatedProcess peer, Runnable onAdmitted) {
    process.meet(
        peer.id(),
        peer.incarnation(),
        refusal -> {
          if (refusal.isEmpty()) {
            onAdmitted.run();
          } else {
            trace.add(
                Kind.NODE,
                machine.id().value(),
                peer.id().value(),
                () -> "rejects " + peer.id() + ": " + refusal.get());
            observer.tell(each -> each.onPeerRejected(machine, peer.id()));
          }
        });
  }

  // ---- frames

  /// Shows a listener each message that is sent from now on.
  void onSend(Consumer<PeerMessage> next) {
    listener = next;
  }

  long sentMessages() {
    return sentMessages;
  }

  /// Returns false if there is no connection; then nothing was sent.
  boolean send(Machine from, NodeId to, Parcel parcel) {
    Connection connection = connection(from.id(), to);
    if (!connection.isOpen()) {
      return false;
    }
    Frame frame = frame(connection.to().process().orElseThrow(), parcel);
    sentMessages += frame.messages.size();
    frame.messages.forEach(listener);
    frame.messages.forEach(message -> from.memberships().onSend(to, message));
    transport.send(connection, () -> arrive(connection, frame), () -> lose(connection, frame));
    return true;
  }

  private Frame frame(SimulatedProcess receiver, Parcel parcel) {
    ByteBuffer bytes = ByteBuffer.allocate(codec.encodedLength(parcel));
    codec.encode(parcel, bytes);
    return new Frame(queue.now(), receiver.incarnation(), bytes.array(), PeerCodec.decode(parcel));
  }

  private void arrive(Connection connection, Frame frame) {
    Optional<SimulatedProcess> receiver = connection.to().process();
    if (connection.isCut()) {
      lose(connection, frame);
      return;
    }
    boolean closed = dropFramesOfClosedConnections && !connection.isOpen();
    if (closed || receiver.isEmpty() || receiver.get().incarnation() != frame.incarnation) {
      addTrace(Kind.LOST, connection, frame);
      return;
    }
    Optional<Parcel> parcel = decode(transport.corrupts() ? corrupted(frame.bytes) : frame.bytes);
    if (parcel.isEmpty()) {
      dropCorrupted(connection, frame);
    } else {
      addTrace(Kind.MESSAGE, connection, frame);
      NodeId from = connection.from().id();
      connection
          .to()
          .runIfAlive(
              receiver.get(),
              () -> {
                connection.to().memberships().onReceive(from, frame.messages);
                receiver.get().receive(from, parcel.get());
              });
    }
  }

  private void lose(Connection connection, Frame frame) {
    addTrace(Kind.LOST, connection, frame);
    if (connection.isOpen() && frame.messages.stream().anyMatch(Network::isAboutVersions)) {
      close(connection);
      dialLater(connection);
    }
  }

  private static boolean isAboutVersions(PeerMessage message) {
    return message instanceof PeerMessage.Version || message instanceof PeerMessage.VersionReport;
  }

  private byte[] corrupted(byte[] bytes) {
    byte[] corrupted = bytes.clone();
    corrupted[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
    return corrupted;
  }

  /// The parcel of an intact frame. A wrong length would make a real receiver misread everything
  /// that follows; here the connection closes at once.
  private Optional<Parcel> decode(byte[] bytes) {
    ByteBuffer frame = ByteBuffer.wrap(bytes);
    try {
      return codec.parcelLength(frame.getInt(0)) == bytes.length - FrameCodec.HEADER
          ? Optional.of(codec.decode(frame))
          : Optional.empty();
    } catch (ProtocolViolation _) {
      return Optional.empty();
    }
  }

  private void dropCorrupted(Connection connection, Frame frame) {
    addTrace(Kind.LOST, connection, frame);
    observer.tell(each -> each.onFrameCorrupted(connection.to()));
    close(connection);
    dial(connection);
  }

  private void addTrace(Kind kind, Connection connection, Frame frame) {
    trace.message(
        kind,
        frame.sent,
        connection.link(),
        frame.checksum(),
        () -> frame.messages.stream().map(Network::describe).collect(Collectors.joining("; ")));
  }

  private static String describe(PeerMessage message) {
    return switch (message) {
      case PeerMessage.Protocol(_, var inner) -> inner.toString();
      case PeerMessage.SnapshotBlock(_, var index, var offset, var content, _) ->
          "SnapshotBlock index=%d offset=%d, %d bytes".formatted(index, offset, content.length());
      case PeerMessage.Incarnations _ -> "Incarnations";
      case PeerMessage.Marks _ -> "Marks";
      default -> message.toString();
    };
  }
}
