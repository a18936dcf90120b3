package io.quorate.architecture.surface;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.server.EtcdServer;
import io.quorate.server.flags.ServerOptions;
import io.quorate.testkit.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The metrics of a server that is the only member of its cluster.
final class MetricsSurface {
  private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (\\S+) (\\S+)");

  private MetricsSurface() {}

  /// @param folder for the data of a server
  static Listing list(Path folder) {
    List<Integer> ports = LocalCluster.freePorts(2);
    String clients = "http://127.0.0.1:" + ports.get(0);
    String peers = "http://127.0.0.1:" + ports.get(1);
    List<String> flags =
        List.of(
            "--name=a",
            "--data-dir=" + folder,
            "--listen-client-urls=" + clients,
            "--advertise-client-urls=" + clients,
            "--listen-peer-urls=" + peers,
            "--initial-advertise-peer-urls=" + peers,
            "--initial-cluster=a=" + peers);
    try (EtcdServer _ = EtcdServer.start(ServerOptions.parse(flags));
        InputStream page = URI.create(clients + "/metrics").toURL().openStream()) {
      Listing listing = new Listing();
      Matcher types = TYPE.matcher(new String(page.readAllBytes(), UTF_8));
      while (types.find()) {
        listing.add(types.group(1) + " " + types.group(2));
      }
      return listing;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
