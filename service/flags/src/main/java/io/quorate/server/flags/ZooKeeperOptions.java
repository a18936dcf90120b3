package io.quorate.server.flags;

import io.quorate.net.HostPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The settings of the ports for ZooKeeper's clients.
///
/// @param listen the addresses, at least one
/// @param frameBytesMax length of a request or an answer
/// @param statusCommands the commands of four letters that are answered; `*` stands for all
/// @param saslUsers the users who can log in with SASL
/// @param superDigest name and hash of the user who may do everything, as in lists of permissions
public record ZooKeeperOptions(
    List<HostPort> listen,
    int frameBytesMax,
    List<String> statusCommands,
    SaslUsers saslUsers,
    Optional<String> superDigest) {
  public ZooKeeperOptions {
    listen = List.copyOf(listen);
    statusCommands = List.copyOf(statusCommands);
  }

  /// Empty if there is no such port.
  static Optional<ZooKeeperOptions> from(ServerFlags flags) {
    List<HostPort> listen = new ArrayList<>();
    address(flags, EtcdFlag.ZOOKEEPER_LISTEN).ifPresent(listen::add);
    address(flags, EtcdFlag.ZOOKEEPER_TLS_LISTEN).map(HostPort::withTls).ifPresent(listen::add);
    return listen.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new ZooKeeperOptions(
                listen,
                (int) flags.number(EtcdFlag.ZOOKEEPER_JUTE_MAXBUFFER),
                flags.list(EtcdFlag.ZOOKEEPER_4LW_COMMANDS_WHITELIST),
                flags
                    .file(EtcdFlag.ZOOKEEPER_SASL_USERS_FILE)
                    .map(SaslUsers::read)
                    .orElse(SaslUsers.NONE),
                Optional.of(flags.text(EtcdFlag.ZOOKEEPER_SUPER_DIGEST))
                    .filter(digest -> !digest.isEmpty())));
  }

  /// Empty if the flag is not given.
  static Optional<HostPort> address(ServerFlags flags, EtcdFlag flag) {
    return Optional.of(flags.text(flag)).filter(text -> !text.isEmpty()).map(HostPort::parse);
  }

  /// Whether one of the ports uses TLS.
  public boolean usesTls() {
    return listen.stream().anyMatch(HostPort::tls);
  }
}
