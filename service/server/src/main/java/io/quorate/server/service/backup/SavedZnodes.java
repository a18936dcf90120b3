package io.quorate.server.service.backup;

import io.quorate.backup.EtcdBackup;
import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.ExportedTree;
import io.quorate.kv.tree.RestoredNode;
import io.quorate.kv.tree.Subtree;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// The data of the znodes of one subtree of a backup, in a temporary file. A backup has them in the
/// order of their zxids, and a restore needs each parent before its children.
final class SavedZnodes implements Closeable {
  private record Extent(long offset, int length) {}

  private final Map<String, Extent> extents = new HashMap<>();
  private final Path path;
  private final FileChannel file;

  SavedZnodes() throws IOException {
    this.path = Files.createTempFile("quorate-znodes-", ".tmp");
    this.file =
        FileChannel.open(
            path,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  /// Copies the data of a subtree to the file.
  ///
  /// @return the subtree, with the [#digest] of each znode's data in their place
  ExportedTree read(EtcdBackup backup, Subtree subtree) throws IOException {
    ExportedTree tree = new ExportedTree();
    List<Subtree.Keys> ranges = subtree.keys();
    try {
      backup.changes((change, _) -> {
        if (ranges.stream().anyMatch(range -> range.contains(change.key()))) {
          String key = change.key().toUtf8();
          extents.remove(key);
          tree.add(change, data -> append(key, data));
        }
      });
    } catch (UncheckedIOException e) {
      throw new IOException("cannot write %s: %s".formatted(path, e.getMessage()), e);
    }
    return tree;
  }

  private Bytes append(String znode, Bytes data) {
    try {
      extents.put(znode, new Extent(file.position(), data.length()));
      ByteBuffer buffer = data.asBuffer();
      while (buffer.hasRemaining()) {
        file.write(buffer);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return digest(data);
  }

  static Bytes digest(Bytes data) {
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      sha.update(data.asBuffer());
      return Bytes.wrap(sha.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /// The length of the data that [#withData] reads.
  int dataLength(RestoredNode node) {
    return node.data().isEmpty() ? 0 : extent(node).length;
  }

  /// Replaces the digest by the data.
  RestoredNode withData(RestoredNode node) throws IOException {
    if (node.data().isEmpty()) {
      return node;
    }
    Extent extent = extent(node);
    byte[] data = new byte[extent.length];
    ByteBuffer buffer = ByteBuffer.wrap(data);
    while (buffer.hasRemaining()) {
      if (file.read(buffer, extent.offset + buffer.position()) < 0) {
        throw new EOFException("%s was truncated".formatted(path));
      }
    }
    return node.withData(Optional.of(Bytes.wrap(data)));
  }

  private Extent extent(RestoredNode node) {
    return Objects.requireNonNull(extents.get(node.path()));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
