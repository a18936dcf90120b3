package io.quorate.server.call.forward;

import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.memory.Account;
import io.quorate.protocol.NodeId;
import io.quorate.server.base.peer.MemberStream;
import io.quorate.server.base.rpc.Attachment;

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

  /// The attachment of the call that a request begins.
  Attachment attach(ForwardedRequest request, boolean isOwn) {
    Attachment.Origin other =
        request.isLastResort() ? Attachment.Origin.LAST_RESORT : Attachment.Origin.OTHER_MEMBER;
    return request
        .body()
        .checkpoint()
        .map(start ->
            new Attachment(
                isOwn ? Attachment.Origin.THIS_MEMBER : other,
                start,
                request.body().message(),
                next -> send(ReplicaResponse.Kind.CHECKPOINT, next.write(new Encoder()).toBytes())))
        .orElse(Attachment.NONE);
  }

  void ended() {
    memory.close();
  }
}
