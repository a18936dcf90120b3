package io.quorate.archive.format;

import io.quorate.api.archive.KeyspacePosition;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.KeyValue;
import io.quorate.kv.Lease;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The encoding of the versions in links and bases, and of leases.
public final class Versions {
  /// Receives versions in the order in which they were written.
  public interface Visitor {
    void visit(KeyValue version) throws IOException;
  }

  private Versions() {}

  public static void write(io.quorate.api.mvcc.KeyValue version, Encoder out) {
    out.bytes(Bytes.wrap(version.getKey().toByteArray()))
        .bytes(Bytes.wrap(version.getValue().toByteArray()))
        .varint(version.getCreateRevision())
        .varint(version.getModRevision())
        .varint(version.getVersion())
        .varint(version.getLease());
  }

  public static void read(Bytes versions, Visitor visitor) throws IOException {
    Decoder<IOException> in = Decoder.of(versions, IOException::new);
    while (!in.atEnd()) {
      visitor.visit(
          new KeyValue(in.bytes(), in.bytes(), in.varint(), in.varint(), in.varint(), in.varint()));
    }
  }

  public static Bytes encodeLeases(List<KeyspacePosition.GrantedLease> leases) {
    Encoder out = new Encoder();
    leases.forEach(lease -> out.u64(lease.getId()).varint(lease.getTtl()));
    return out.toBytes();
  }

  public static List<Lease> decodeLeases(Bytes block) throws IOException {
    Decoder<IOException> in = Decoder.of(block, IOException::new);
    List<Lease> leases = new ArrayList<>();
    while (!in.atEnd()) {
      leases.add(new Lease(in.u64(), leases.size() + 1, in.varint()));
    }
    return leases;
  }
}
