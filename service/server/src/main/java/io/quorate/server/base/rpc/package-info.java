/// What all gRPC services of the server have in common, whichever keyspace they use: methods that
/// are independent of the transport ([io.quorate.server.call.ApiMethod]), the answer to a call and
/// its errors ([io.quorate.server.base.rpc.Reply], [io.quorate.server.base.rpc.Errors]), the
/// conversion between messages and the key-value store's types
/// ([io.quorate.server.base.rpc.RequestMapper], [io.quorate.server.base.rpc.ResponseMapper]), and
/// the threads for what takes long ([io.quorate.server.base.rpc.WorkerThreads]).
///
/// Handlers must not block: requests arrive on the event loops of the client port, and results on
/// the node's thread.
package io.quorate.server.base.rpc;
