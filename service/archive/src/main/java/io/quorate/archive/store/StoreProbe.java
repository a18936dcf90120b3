package io.quorate.archive.store;

import io.quorate.archive.store.ObjectStore.Listed;
import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Tries what [ObjectStore] promises, with a few small objects in the folder `probes`. Many stores
/// accept S3's requests and ignore parts of them, which would otherwise show only at a restore.
///
/// A probe neither judges nor deletes the objects of another one, which may still be running.
public final class StoreProbe {
  private static final String FOLDER = "probes";
  private static final Bytes CONTENT = Bytes.utf8("A probe of Quorate's archiver\n");

  private final ObjectStore store;

  /// In the order of creation, which is neither ascending nor descending.
  private final List<String> names;

  /// The objects that may exist.
  private final Deque<String> created = new ArrayDeque<>();

  private StoreProbe(ObjectStore store, long nonce) {
    this.store = store;
    this.names = Stream.of(2, 4, 1, 3).map(number -> "%016x-%x".formatted(nonce, number)).toList();
  }

  /// @param nonce differs between archivers. A probe deletes what a failed one with the same nonce
  ///   has left.
  /// @throws StoreRefusedException if the store lacks something, or refuses a request
  /// @throws IOException if the store is unreachable or full, so that nothing is known yet
  public static void check(ObjectStore store, long nonce) throws IOException {
    StoreProbe probe = new StoreProbe(store, nonce);
    try {
      probe.checkCreation();
      probe.checkReads();
      probe.checkListings();
      probe.checkDeletion();
    } catch (IOException e) {
      try {
        probe.deleteCreated();
      } catch (IOException left) {
        e.addSuppressed(left);
      }
      throw e;
    }
  }

  private void checkCreation() throws IOException {
    for (String name : names) {
      created.add(name);
      // The object exists already if the request was repeated after a lost response.
      create(name, CONTENT);
    }
    require(
        !create(names.getFirst(), Bytes.utf8("overwritten")),
        "ignores conditional writes (If-None-Match), so two archivers could overwrite each other");
  }

  private void checkReads() throws IOException {
    require(
        read(0, 2 * CONTENT.length()).equals(Optional.of(CONTENT)),
        "does not return an object as it was just written, so a restore could fail");
    require(
        read(2, 5).equals(Optional.of(CONTENT.slice(2, 5))),
        "does not return the requested part of an object (Range), so a restore would fail");
  }

  private void checkListings() throws IOException {
    List<Listed> expected =
        names.stream().sorted().map(name -> new Listed(name, CONTENT.length())).toList();
    List<Listed> listed = listOwn();
    require(
        listed.containsAll(expected),
        "does not list new objects at once and with their lengths, so the newest point could be missed");
    List<Listed> first = store.list(FOLDER, 1);
    require(
        listed.equals(expected)
            && first.stream()
                .allMatch(object -> object.name().compareTo(expected.getFirst().name()) <= 0),
        "does not list objects in the order of their names, so the newest point could be missed");
  }

  private void checkDeletion() throws IOException {
    deleteCreated();
    require(
        listOwn().isEmpty() && read(0, 1).isEmpty(),
        "still shows objects after their deletion, so the retention would not work");
  }

  private boolean create(String name, Bytes content) throws IOException {
    try (ScratchFile file = new ScratchFile()) {
      file.append(content);
      return store.create(FOLDER + "/" + name, file.channel());
    }
  }

  private Optional<Bytes> read(long offset, int length) throws IOException {
    try {
      return Optional.of(store.read(FOLDER + "/" + names.getFirst(), offset, length));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    }
  }

  private List<Listed> listOwn() throws IOException {
    return store.list(FOLDER, Integer.MAX_VALUE).stream()
        .filter(object -> names.contains(object.name()))
        .toList();
  }

  private void deleteCreated() throws IOException {
    while (!created.isEmpty()) {
      store.delete(FOLDER + "/" + created.getFirst());
      created.removeFirst();
    }
  }

  private void require(boolean holds, String lack) throws StoreRefusedException {
    if (!holds) {
      throw new StoreRefusedException(
          "the store of %s %s; use a newer release of it, or another store"
              .formatted(store.location(), lack));
    }
  }
}
