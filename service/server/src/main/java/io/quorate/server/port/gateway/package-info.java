/// A proxy that passes the connections of clients on to the members ([Gateway]).
@org.jspecify.annotations.NullMarked
package io.quorate.server.port.gateway;
