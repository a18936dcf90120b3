/// What the clients of this member are doing: the log of slow requests, the metrics of requests by
/// keyspace, and the service behind `quorate top`.
///
/// Every port reports its finished requests to [io.quorate.server.call.activity.RequestActivity]. A
/// request counts only at the member that has its client's connection. Memory does not grow with
/// the number of requests, clients or keys, and nothing here keeps a value, a password or a token.
@org.jspecify.annotations.NullMarked
package io.quorate.server.call.activity;
