package io.quorate.server.forward;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;

/// Begins a forwarded call.
///
/// @param isLastResort whether a replica takes the call although it leaves, lags or knows no leader
/// @param client identifies the client's connection at the forwarding member
record ForwardedRequest(boolean isLastResort, long client, CallContext context, Body body) {
  /// The method of [io.quorate.server.peer.MemberCalls].
  static final String METHOD = "forward";

  /// @param method the full name of the gRPC method
  /// @param partFormat the [format][io.quorate.server.rpc.PartEncoder#format] in which the client's
  ///   transport takes long responses; empty if it takes none
  /// @param shortBytesMax see [io.quorate.server.rpc.Reply#shortBytesMax]
  /// @param message the request of a unary call
  record Body(String method, String partFormat, int shortBytesMax, Bytes message) {
    static Body ofStream(String method) {
      return new Body(method, "", 0, Bytes.EMPTY);
    }
  }

  Bytes encode() {
    Encoder out = new Encoder().flag(isLastResort).varint(client);
    context.writeTo(out);
    Wire.writeText(body.method, out);
    Wire.writeText(body.partFormat, out);
    return out.u32(body.shortBytesMax).raw(body.message).toBytes();
  }

  static ForwardedRequest decode(Bytes bytes, ResponseMetadata results) {
    Decoder<IllegalArgumentException> in = Wire.decoder(bytes);
    return new ForwardedRequest(
        in.flag(),
        in.varint(),
        CallContext.read(in, results),
        new Body(Wire.readText(in), Wire.readText(in), in.u32(), in.rest()));
  }

  /// A further request of a stream. An empty message ends the requests.
  static Bytes wrapStreamed(Bytes request) {
    return Encoder.ofLength(1 + request.length()).u8(0).raw(request).toBytes();
  }

  static Bytes unwrapStreamed(Bytes message) {
    return message.slice(1, message.length() - 1);
  }
}
