package io.quorate.server.start.discovery;

import io.quorate.bytes.system.DurableFiles;
import io.quorate.server.flags.Discovery;
import io.quorate.server.flags.EtcdFlag;
import io.quorate.server.flags.ServerFlags;
import io.quorate.server.flags.ServerOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces the flags for discovery by `--initial-cluster`.
///
/// As in etcd, only a server without data asks. It stores the answer in its data directory, because
/// it may stop before its data contain the addresses of the other members.
public final class FirstMembers {
  private static final Logger LOG = LoggerFactory.getLogger(FirstMembers.class);
  private static final String FILE = "discovered";

  /// The flags that a discovery determines.
  private static final List<EtcdFlag> FOUND =
      List.of(
          EtcdFlag.INITIAL_CLUSTER,
          EtcdFlag.INITIAL_CLUSTER_TOKEN,
          EtcdFlag.INITIAL_ADVERTISE_PEER_URLS);

  /// The flags that demand a discovery, without a value.
  private static final Map<EtcdFlag, String> ASKED =
      Map.of(
          EtcdFlag.DISCOVERY_SRV, "",
          EtcdFlag.DISCOVERY_ENDPOINTS, "",
          EtcdFlag.DISCOVERY_TOKEN, "");

  private FirstMembers() {}

  /// Returns the flags with the first members. May wait for them.
  ///
  /// @param options the settings according to `flags`, which demand a discovery
  /// @param hasData whether this server is already a member of a cluster
  /// @throws io.quorate.server.flags.FlagException if records or keys are missing or wrong; the
  ///   message names them
  /// @throws IllegalStateException if DNS does not answer
  public static ServerFlags find(ServerFlags flags, ServerOptions options, boolean hasData) {
    Path file = options.dataFolder().resolve(FILE);
    if (hasData) {
      return Files.exists(file) ? flags.with(ASKED).with(read(file)) : flags;
    }
    Map<EtcdFlag, String> found =
        switch (options.discovery().orElseThrow()) {
          case Discovery.Dns dns -> new DnsDiscovery(SrvRecords.ofSystem()).find(dns, options);
          case Discovery.Registry registry -> RegistryDiscovery.find(registry, options);
        };
    LOG.info("discovered the first members: {}", found.get(EtcdFlag.INITIAL_CLUSTER));
    write(found, file);
    return flags.with(ASKED).with(found);
  }

  private static Map<EtcdFlag, String> read(Path file) {
    Properties stored = new Properties();
    try (InputStream in = Files.newInputStream(file)) {
      stored.load(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Map<EtcdFlag, String> found = new EnumMap<>(EtcdFlag.class);
    for (EtcdFlag flag : FOUND) {
      Optional.ofNullable(stored.getProperty(flag.flagName()))
          .ifPresent(value -> found.put(flag, value));
    }
    return found;
  }

  private static void write(Map<EtcdFlag, String> found, Path file) {
    Properties stored = new Properties();
    found.forEach((flag, value) -> stored.setProperty(flag.flagName(), value));
    try {
      Files.createDirectories(file.toAbsolutePath().getParent());
      DurableFiles.replace(
          file,
          DurableFiles.temporaryOf(file),
          out -> stored.store(out, "Found by discovery at the first start"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
