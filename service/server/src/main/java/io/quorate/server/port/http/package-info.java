/// HTTP/1.1 on the client port: health pages, metrics, and the API in JSON.
///
/// [io.quorate.server.port.http.HttpConnections] handles the connections. It passes the requests of
/// each connection one at a time to a [io.quorate.server.port.http.RequestHandler]. Each connection
/// holds at most one request and one response in memory, both of limited size, and is closed if its
/// client is too slow.
package io.quorate.server.port.http;
