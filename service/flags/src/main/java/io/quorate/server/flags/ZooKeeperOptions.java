package io.quorate.server.flags;

import io.quorate.net.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The settings of the ports for ZooKeeper's clients.
///
/// @param listen the addresses
/// @param frameBytesMax length of a request
/// @param statusCommands the four-letter words that are answered; `*` stands for all
/// @param connectionsPerHostMax 0 for any number
/// @param hasReadOnlyMode whether a member without a majority serves clients that only read
/// @param tls empty if the TLS port uses the certificate of the client port
public record ZooKeeperOptions(
    List<HostPort> listen,
    int frameBytesMax,
    List<String> statusCommands,
    Duration sessionTimeoutMin,
    Duration sessionTimeoutMax,
    int connectionsPerHostMax,
    boolean hasReadOnlyMode,
    ZooKeeperAccess access,
    Optional<ZooKeeperTls> tls) {
  /// Sessions are renewed twice a second, and must survive the loss of one renewal.
  static final Duration SESSION_TIMEOUT_LEAST = Duration.ofSeconds(2);

  static final int FRAME_BYTES_LEAST = 1 << 10;
  static final int FRAME_BYTES_MOST = 32 << 20;

  public ZooKeeperOptions {
    listen = List.copyOf(listen);
    statusCommands = List.copyOf(statusCommands);
  }

  /// The settings without any flag, and so without an address.
  public static ZooKeeperOptions defaults() {
    return of(List.of(), new ServerFlags(Map.of(), Optional.empty()));
  }

  /// Empty if there is no such port.
  static Optional<ZooKeeperOptions> from(ServerFlags flags) {
    List<HostPort> listen = new ArrayList<>();
    address(flags, EtcdFlag.ZOOKEEPER_LISTEN).ifPresent(listen::add);
    address(flags, EtcdFlag.ZOOKEEPER_TLS_LISTEN).map(HostPort::withTls).ifPresent(listen::add);
    return listen.isEmpty() ? Optional.empty() : Optional.of(of(listen, flags));
  }

  private static ZooKeeperOptions of(List<HostPort> listen, ServerFlags flags) {
    Duration min = flags.duration(EtcdFlag.ZOOKEEPER_MIN_SESSION_TIMEOUT);
    Duration max = flags.duration(EtcdFlag.ZOOKEEPER_MAX_SESSION_TIMEOUT);
    if (min.compareTo(SESSION_TIMEOUT_LEAST) < 0
        || min.compareTo(max) > 0
        || max.toMillis() > Integer.MAX_VALUE) {
      throw new FlagException(
          "--zookeeper-min-session-timeout is %s and --zookeeper-max-session-timeout is %s: use 2s <= min <= max <= 596h"
              .formatted(
                  flags.text(EtcdFlag.ZOOKEEPER_MIN_SESSION_TIMEOUT),
                  flags.text(EtcdFlag.ZOOKEEPER_MAX_SESSION_TIMEOUT)));
    }
    return new ZooKeeperOptions(
        listen,
        (int) flags.number(EtcdFlag.ZOOKEEPER_JUTE_MAXBUFFER),
        flags.list(EtcdFlag.ZOOKEEPER_4LW_COMMANDS_WHITELIST),
        min,
        max,
        (int) flags.number(EtcdFlag.ZOOKEEPER_MAX_CLIENT_CNXNS),
        flags.bool(EtcdFlag.ZOOKEEPER_READ_ONLY_MODE),
        ZooKeeperAccess.from(flags),
        ZooKeeperTls.of(flags));
  }

  /// Empty if the flag is not given.
  static Optional<HostPort> address(ServerFlags flags, EtcdFlag flag) {
    return Optional.of(flags.text(flag)).filter(text -> !text.isEmpty()).map(HostPort::parse);
  }

  /// Whether one of the ports uses the certificate of the client port.
  public boolean sharesCertificate() {
    return tls.isEmpty() && listen.stream().anyMatch(HostPort::tls);
  }

  /// The timeout that a session gets.
  public int sessionMillis(int wanted) {
    return (int) Math.clamp(wanted, sessionTimeoutMin.toMillis(), sessionTimeoutMax.toMillis());
  }
}
