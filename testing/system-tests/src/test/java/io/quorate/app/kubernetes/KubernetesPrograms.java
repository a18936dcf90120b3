package io.quorate.app.kubernetes;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.bytes.system.Child;
import io.quorate.testsupport.UserCache;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/// Kubernetes, Helm and CoreDNS, which are installed from conda-forge on first use.
public final class KubernetesPrograms {
  public static final String VERSION = "1.34.3";

  private static final String HELM_VERSION = "4.2.0";
  private static final String COREDNS_VERSION = "1.8.4";

  private KubernetesPrograms() {}

  /// @param name such as `kubectl` or `helm`
  public static String path(String name) throws IOException {
    return folder().resolve(name).toString();
  }

  static synchronized Path folder() throws IOException {
    Path cache = Files.createDirectories(UserCache.FOLDER.resolve("kubernetes"));
    Path prefix = cache.resolve(String.join("-", VERSION, HELM_VERSION, COREDNS_VERSION));
    Path complete = prefix.resolve("complete");
    try (FileChannel lock = FileChannel.open(cache.resolve("lock"), CREATE, WRITE);
        var _ = lock.lock()) {
      if (!Files.exists(complete)) {
        Child.of("micromamba", "create", "-y", "-q", "-p", prefix.toString(), "-c", "conda-forge")
            .arguments(
                "kubernetes-server=" + VERSION,
                "kubernetes-node=" + VERSION,
                "kubernetes-client=" + VERSION,
                "kubernetes-helm=" + HELM_VERSION,
                "coredns=" + COREDNS_VERSION)
            .runChecked();
        Files.createFile(complete);
      }
    }
    return prefix.resolve("bin");
  }
}
