package io.quorate.net;

import io.quorate.bytes.Bytes;
import java.util.Optional;

/// Messages on a connection before the first frame. [HandshakeCodec] encodes them.
sealed interface HandshakeMessage {
  /// From the dialer: its identity, and the id of the node that it intends to reach.
  ///
  /// @param introduction see [Admission#introduction]; empty in version 1
  record Hello(NodeIdentity from, long to, Optional<Bytes> introduction)
      implements HandshakeMessage {}

  /// From the acceptor: its identity. Frames may follow.
  ///
  /// @param introduction present if the hello had one
  record Welcome(NodeIdentity from, Optional<Bytes> introduction) implements HandshakeMessage {}

  /// A refusal of a hello with an introduction. The dialer may learn from it that it must stop.
  record Dismissal(NodeIdentity from, Bytes introduction, Refusal refusal)
      implements HandshakeMessage {}

  /// From the acceptor: the reason why it closes the connection.
  record Refusal(Code code, String text) implements HandshakeMessage {
    String reason() {
      return code + ", " + text;
    }
  }

  /// In place of a hello: a process that does not know the cluster yet asks for its description.
  ///
  /// @param node the id of the process, or 0 if it does not know it
  record Inquiry(long node) implements HandshakeMessage {}

  /// In place of a hello: a server without data asks to found the cluster, or to join it.
  record Join(Bytes request) implements HandshakeMessage {}

  /// The answer to an inquiry or a join request. Nothing follows.
  record Answer(Bytes content) implements HandshakeMessage {}

  /// In place of a hello: a GET request of HTTP, which tools for etcd send to the peers' port.
  record PageRequest(String path) implements HandshakeMessage {}

  /// A hello or welcome of another protocol version, which cannot be decoded.
  record Foreign(int version) implements HandshakeMessage {
    String difference() {
      return "version %d, this node speaks %d".formatted(version, HandshakeCodec.VERSION);
    }
  }

  /// Why a connection is refused.
  enum Code {
    /// A reason that this version does not know. The text explains it.
    OTHER(0),
    VERSION(1),
    CLUSTER(2),
    ADDRESSEE(3),
    NOT_ADMITTED(4),
    SETTINGS(5);

    private final byte number;

    Code(int number) {
      this.number = (byte) number;
    }

    /// The encoded value.
    byte number() {
      return number;
    }

    static Code of(byte number) {
      for (Code code : values()) {
        if (code.number == number) {
          return code;
        }
      }
      return OTHER;
    }
  }
}
