package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.protocol.EngineName;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/// A server's data folder in a zip file, with the description that its own release gave of it.
final class StoredDataFile {
  private static final String DESCRIPTION = "description.txt";

  private StoredDataFile() {}

  /// The name of the resource.
  ///
  /// @param build the number of a release, or the commit of a build between two releases
  static String name(String build, EngineName engine) {
    return "stored-by-%s-%s.zip".formatted(build, engine.word());
  }

  /// Unpacks a resource into a folder.
  ///
  /// @return the description
  static String unpack(String resource, Path folder) throws IOException {
    try (InputStream file = StoredDataFile.class.getResourceAsStream(resource)) {
      unpack(Objects.requireNonNull(file, resource), folder);
    }
    Path description = folder.resolve(DESCRIPTION);
    String text = Files.readString(description);
    Files.delete(description);
    return text;
  }

  static void unpack(InputStream zip, Path folder) throws IOException {
    try (ZipInputStream in = new ZipInputStream(zip)) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        Path target = folder.resolve(entry.getName());
        Files.createDirectories(target.getParent());
        Files.copy(in, target);
      }
    }
  }

  static void pack(Path folder, String description, Path file) throws IOException {
    Files.createDirectories(file.getParent());
    try (OutputStream target = Files.newOutputStream(file);
        ZipOutputStream out = new ZipOutputStream(target);
        Stream<Path> walk = Files.walk(folder)) {
      out.setLevel(Deflater.BEST_COMPRESSION);
      List<Path> files = walk.filter(Files::isRegularFile).sorted().toList();
      for (Path each : files) {
        out.putNextEntry(new ZipEntry(folder.relativize(each).toString()));
        Files.copy(each, out);
      }
      out.putNextEntry(new ZipEntry(DESCRIPTION));
      out.write(description.getBytes(UTF_8));
    }
  }
}
