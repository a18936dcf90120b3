/// What all gRPC services of the server have in common, whichever keyspace they use: methods that
/// are independent of the transport ([io.quorate.server.call.ApiMethod]), the answer to a call and
/// its errors ([io.quorate.server.rpc.Reply], [io.quorate.server.rpc.Errors]), the conversion
/// between messages and the key-value store's types ([io.quorate.server.rpc.RequestMapper],
/// [io.quorate.server.rpc.ResponseMapper]), and the threads for what takes long
/// ([io.quorate.server.rpc.WorkerThreads]).
///
/// Handlers must not block: requests arrive on the event loops of the client port, and results on
/// the node's thread.
package io.quorate.server.rpc;
