package io.quorate.server.start.join;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.bytes.system.DurableFiles;
import io.quorate.server.flags.Reason;
import io.quorate.server.members.identity.LocalMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The [DrawnIdentity] in a data directory: version u8, id u64, whether it is used u8, the
/// founders, and a CRC-32C of all that.
final class IdentityFile implements DrawnIdentity.Store {
  private static final Logger LOG = LoggerFactory.getLogger(IdentityFile.class);
  private static final int VERSION = 1;

  private final Path file;

  IdentityFile(Path dataFolder) {
    this.file = dataFolder.toAbsolutePath().resolve(LocalMember.DRAWN_IDENTITY_FILE);
  }

  /// A damaged file counts as missing. That is safe: a log has its own copy of the id, and a server
  /// without a log draws a new one.
  @Override
  public Optional<DrawnIdentity> read() {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      Bytes stored = Bytes.wrap(Files.readAllBytes(file));
      Decoder<IOException> in = Decoder.of(stored, IOException::new);
      int version = in.u8();
      long id = in.u64();
      boolean isUsed = in.flag();
      DrawnIdentity identity = new DrawnIdentity(id, DrawnIdentity.readFounders(in), isUsed);
      if (version != VERSION || !encode(identity).toBytes().equals(stored)) {
        throw new IOException("it does not match its checksum");
      }
      return Optional.of(identity);
    } catch (IOException e) {
      LOG.warn("ignored {}: {}", file, Reason.of(e));
      return Optional.empty();
    }
  }

  @Override
  public void write(DrawnIdentity identity) {
    try {
      Path folder = Objects.requireNonNull(file.getParent());
      Files.createDirectories(folder, DurableFiles.permissions(folder, "rwx------"));
      DurableFiles.replace(file, DurableFiles.temporaryOf(file), encode(identity)::writeTo);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + file, e);
    }
  }

  private static Encoder encode(DrawnIdentity identity) {
    Encoder out = new Encoder().u8(VERSION).u64(identity.id()).flag(identity.isUsed());
    DrawnIdentity.writeFounders(identity.founders(), out);
    CRC32C checksum = new CRC32C();
    checksum.update(out.toBytes().asBuffer());
    return out.u32((int) checksum.getValue());
  }
}
