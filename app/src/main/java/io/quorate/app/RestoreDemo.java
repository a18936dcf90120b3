package io.quorate.app;

import io.quorate.archive.format.Archive;
import io.quorate.archive.read.Catalog;
import io.quorate.archive.store.Cipher;
import io.quorate.archive.store.Locations;
import io.quorate.archive.store.ObjectStore;
import io.quorate.bytes.Bytes;
import io.quorate.cli.process.Quorate;
import io.quorate.client.EtcdClient;
import io.quorate.client.ReadLevel;
import io.quorate.testkit.CheckFailedException;
import io.quorate.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;

/// The second part of `quorate demo`: one of two tenants deletes its keys, and gets them back from
/// an archive. The archiver and the restore are the commands that an operator runs.
final class RestoreDemo {
  private static final int ORDERS = 20;
  private static final Bytes PREFIX = Bytes.utf8("orders/");

  private final EtcdClient client;
  private final String endpoints;
  private final Path archive;
  private final BiConsumer<String, String> step;

  /// @param folder for the archive and the log of its archiver
  /// @param step prints the name of a step and its text
  RestoreDemo(EtcdClient client, String endpoints, Path folder, BiConsumer<String, String> step) {
    this.client = client;
    this.endpoints = "--endpoints=" + endpoints;
    this.archive = folder.resolve("archive");
    this.step = step;
  }

  void run() throws IOException {
    Files.createDirectories(archive);
    List<String> command =
        List.of("archive", "run", "--to=" + archive, "--no-encryption", "--interval=1s", endpoints);
    Process archiver =
        Quorate.process(Quorate.command(command))
            .log(archive.resolveSibling("archiver.log"))
            .start();
    Thread onInterrupt = Thread.ofPlatform().unstarted(archiver::destroy);
    Runtime.getRuntime().addShutdownHook(onInterrupt);
    try {
      step.accept("backup", "'quorate archive run' stores a restore point every second");
      loseAndRestore();
    } finally {
      archiver.destroyForcibly().onExit().join();
    }
  }

  private void loseAndRestore() throws IOException {
    var _ = client.createKeyspace("blue");
    var _ = client.createKeyspace("green");
    EtcdClient blue = client.inKeyspace("blue");
    EtcdClient green = client.inKeyspace("green");
    write(green, 0);
    write(blue, 0);
    Instant before = awaitPoint(blue.status().revision());
    step.accept(
        "write", "the tenants blue and green have %d orders each at %s".formatted(ORDERS, before));

    var _ = blue.deletePrefix(PREFIX).orElseThrow();
    write(green, ORDERS);
    var _ = awaitPoint(blue.status().revision());
    step.accept("delete", "blue loses all its orders, while green adds %d".formatted(ORDERS));

    step.accept(
        "undo", "quorate keyspace restore blue ARCHIVE --at %s --replace".formatted(before));
    List<String> command =
        List.of(
            "keyspace",
            "restore",
            "blue",
            archive.toString(),
            "--at=" + before,
            "--replace",
            endpoints);
    var _ = Quorate.process(Quorate.command(command)).runChecked();
    requireOrders("blue", ORDERS);
    requireOrders("green", 2 * ORDERS);
    step.accept(
        "check",
        "blue has its %d orders again, and green still has all %d".formatted(ORDERS, 2 * ORDERS));
  }

  private static void write(EtcdClient tenant, int from) {
    for (int order = from; order < from + ORDERS; order++) {
      var _ = tenant.put(Bytes.utf8(PREFIX.toUtf8() + order), Bytes.utf8("paid")).orElseThrow();
    }
  }

  private void requireOrders(String tenant, int expected) {
    int found =
        client.inKeyspace(tenant).getPrefix(PREFIX, ReadLevel.LINEARIZABLE).keyValues().size();
    if (found != expected) {
      throw new CheckFailedException(
          "%s has %d orders instead of %d".formatted(tenant, found, expected));
    }
  }

  /// Returns the time of a restore point that has this revision of blue.
  private Instant awaitPoint(long revision) {
    return LocalCluster.await("a restore point", () -> pointWith(revision));
  }

  private Optional<Instant> pointWith(long revision) {
    try (ObjectStore store = Locations.open(archive.toString(), Optional.empty())) {
      Catalog catalog = Catalog.of(new Archive(store, Cipher.NONE), OptionalLong.empty());
      return catalog.timelines().getFirst().spans().stream()
          .filter(span -> span.keyspace().equals("blue") && span.revision() >= revision)
          .map(span -> span.last().time())
          .findFirst();
    } catch (IOException _) {
      return Optional.empty(); // the archive has no point yet
    }
  }
}
