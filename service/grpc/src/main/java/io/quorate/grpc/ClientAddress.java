package io.quorate.grpc;

import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;

/// The address of a call's client as text, such as `10.0.0.7:51234` or `[::1]:51234`.
public final class ClientAddress {
  /// Stands for a client without an IP address, such as one at a Unix socket.
  public static final String LOCAL = "local";

  private ClientAddress() {}

  public static String of(Channel connection) {
    return connection.remoteAddress() instanceof InetSocketAddress remote
        ? NetUtil.toSocketAddressString(remote)
        : LOCAL;
  }

  /// An address without its port and brackets.
  public static String host(String address) {
    int colon = address.lastIndexOf(':');
    if (colon < 0) {
      return address;
    }
    return address.startsWith("[") ? address.substring(1, colon - 1) : address.substring(0, colon);
  }
}
