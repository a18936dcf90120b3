/// Limits the memory that the server uses on behalf of clients.
///
/// Each connection has a [io.quorate.grpc.memory.ConnectionMemory], which is a part of the
/// [io.quorate.grpc.memory.ClientMemory]. Handlers add the sizes of received requests and waiting
/// answers, and subtract them afterwards. When a connection is closed, all its memory is released.
package io.quorate.grpc.memory;
