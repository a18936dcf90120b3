package io.quorate.server.call.forward;

import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.memory.Account;
import io.quorate.protocol.NodeId;
import io.quorate.server.base.peer.MemberStream;

/// The replica's end of a forwarded call. Thread-safe.
///
/// @param memory is closed when the call ends
record ReplicaEnd(MemberStream stream, NodeId leader, ResponseMetadata metadata, Account memory) {
  void send(ReplicaResponse.Kind kind, Bytes content) {
    stream.send(new ReplicaResponse(kind, leader, metadata.take(), content).encode());
  }

  void finish(ReplicaResponse.Kind kind, Bytes content) {
    stream.finish(new ReplicaResponse(kind, leader, metadata.take(), content).encode());
  }

  void finish(Status status) {
    finish(ReplicaResponse.Kind.STATUS, Wire.encode(status));
  }

  void ended() {
    memory.close();
  }
}
