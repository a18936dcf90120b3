package io.quorate.server.flags;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Finds the address of this machine on the network through which it reaches all others. Only for
/// Linux, as in etcd.
final class DefaultRoute {
  private static final Path ROUTES = Path.of("/proc/net/route");

  // Columns of this file.
  private static final int INTERFACE = 0;
  private static final int DESTINATION = 1;
  private static final int METRIC = 6;
  private static final int MASK = 7;

  private static final String ALL = "00000000";

  private DefaultRoute() {}

  /// The IPv4 address of this machine, or empty if it has no default route.
  static Optional<String> host() {
    try {
      Optional<String> name = networkInterface(Files.readAllLines(ROUTES));
      NetworkInterface found = name.isEmpty() ? null : NetworkInterface.getByName(name.get());
      return found == null
          ? Optional.empty()
          : found
              .inetAddresses()
              .filter(Inet4Address.class::isInstance)
              .map(address -> address.getHostAddress())
              .findFirst();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// The name of the interface with the default route that the system prefers.
  ///
  /// @param routes the lines of the routing table, after a line with the names of the columns
  static Optional<String> networkInterface(List<String> routes) {
    return routes.stream()
        .skip(1)
        .map(line -> line.split("\\s+"))
        .filter(route ->
            route.length > MASK && route[DESTINATION].equals(ALL) && route[MASK].equals(ALL))
        .min(Comparator.comparingLong(route -> Long.parseLong(route[METRIC])))
        .map(route -> route[INTERFACE]);
  }
}
