/// Requests of clients, from their submission to their outcome.
///
/// A request enters by the [RequestQueue][io.quorate.runtime.request.RequestQueue] of the node.
/// What a replica then gives to the group's leader stands in its
/// [PendingRequests][io.quorate.runtime.request.PendingRequests] until it ends:
/// [Commands][io.quorate.runtime.request.Commands], and requests about the group itself
/// ([LeaderRequests][io.quorate.runtime.request.LeaderRequests]).
/// [Queries][io.quorate.runtime.request.Queries] are asked in batches
/// ([ReadQueue][io.quorate.runtime.request.ReadQueue]).
///
/// [ClientRequests][io.quorate.runtime.request.ClientRequests] are all of these of one replica.
///
/// Every request ends with exactly one [Outcome][io.quorate.runtime.Outcome].
package io.quorate.runtime.request;
