package io.quorate.backup;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Function;

/// Loads libraries that only some commands need. They are in folders below `lib`, so that a server
/// neither opens nor maps them.
public final class OptionalLibraries {
  /// A loader stays open, because its classes are needed until the command ends.
  private static final Map<String, ClassLoader> LOADERS = new HashMap<>();

  private OptionalLibraries() {}

  /// @param services finds the implementations; only a module that `uses` the service may do that
  public static <T> T load(String folder, Function<ClassLoader, ServiceLoader<T>> services)
      throws IOException {
    return services
        .apply(loader(folder))
        .findFirst()
        .orElseThrow(() -> new IOException("this installation lacks the folder lib/" + folder));
  }

  private static synchronized ClassLoader loader(String folder) throws IOException {
    ClassLoader loader = LOADERS.get(folder);
    if (loader == null) {
      loader = new URLClassLoader(jars(folder), OptionalLibraries.class.getClassLoader());
      LOADERS.put(folder, loader);
    }
    return loader;
  }

  private static URL[] jars(String name) throws IOException {
    URL jar = OptionalLibraries.class.getProtectionDomain().getCodeSource().getLocation();
    Path folder = Path.of(URI.create(jar.toString())).resolveSibling(name);
    List<URL> jars = new ArrayList<>();
    if (Files.isDirectory(folder)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.jar")) {
        for (Path file : files) {
          jars.add(file.toUri().toURL());
        }
      }
    }
    return jars.toArray(URL[]::new);
  }
}
