/// The server's side of HTTP/2 (RFC 9113) for the client port: streams, flow control, and the end
/// of a connection. [io.quorate.grpc.http2.Http2Session] is the entry; it knows nothing of gRPC.
///
/// Netty reads and checks the frames, and encodes headers. Its own streams and flow control are not
/// used: they need several objects, queues and promises for each frame, which took as much
/// processor time as all else that the port does for a put.
package io.quorate.grpc.http2;
