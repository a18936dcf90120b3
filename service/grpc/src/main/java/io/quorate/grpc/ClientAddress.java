package io.quorate.grpc;

import io.grpc.Context;
import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;

/// The address of a call's client as text, such as `10.0.0.7:51234` or `[::1]:51234`.
public final class ClientAddress {
  /// Stands for a client without an IP address, such as one at a Unix socket.
  public static final String LOCAL = "local";

  private record Known(String address) implements CallConnection {
    @Override
    public boolean update(boolean hasReadAll) {
      return hasReadAll;
    }
  }

  private ClientAddress() {}

  /// The address of the current call's client. Allocates nothing.
  public static String current() {
    return CallConnection.KEY.get().address();
  }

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

  /// A context for calls of this client that do not arrive over gRPC.
  public static Context context(Context outer, String address) {
    return outer.withValue(CallConnection.KEY, new Known(address));
  }
}
