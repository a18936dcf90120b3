package io.quorate.server.keyspace.request;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.session.Dependencies;
import io.quorate.kv.session.LatestWrites;
import java.util.Base64;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a session depends on, as a text that the client keeps and sends with its next request, to
/// any member. Its form is the server's own business.
///
/// ```
/// version   u8      2, or 1 without the history
/// cluster   u64
/// group     varint  of the keyspace
/// history   u64
/// read      varint  Dependencies.read
/// others    varint  LatestWrites.others
/// count     varint  of keys, each with
///   hash      u32
///   revision  varint  above `others`
/// checksum  u32     CRC-32C over all of the above
/// ```
///
/// The text is the URL-safe Base64 form of these bytes, without padding.
///
/// @param cluster the id of the cluster
/// @param group the group of the keyspace. A keyspace that is created again has another one
/// @param history of the group ([io.quorate.runtime.session.Sessions#history]), or 0 if it is not
///   known. Restored clusters can have the same cluster and groups
public record SessionToken(long cluster, long group, long history, Dependencies seen) {
  private static final int VERSION = 2;

  /// Read by all releases.
  private static final int VERSION_WITHOUT_HISTORY = 1;

  /// The text is not one that a server has returned.
  public static final class MalformedTokenException extends Exception {
    private static final long serialVersionUID = 1;

    MalformedTokenException(String message) {
      super(message);
    }
  }

  /// Reads what [#text] returns.
  public static SessionToken of(String text) throws MalformedTokenException {
    try {
      Bytes all = Bytes.wrap(Base64.getUrlDecoder().decode(text));
      int length = all.length() - Integer.BYTES;
      if (length < 0
          || all.slice(length, Integer.BYTES).asBuffer().getInt()
              != all.slice(0, length).crc32c()) {
        throw new MalformedTokenException("wrong checksum");
      }
      return decode(Decoder.of(all.slice(0, length), MalformedTokenException::new));
    } catch (IllegalArgumentException e) { // not Base64, or impossible numbers
      throw new MalformedTokenException(String.valueOf(e.getMessage()));
    }
  }

  private static SessionToken decode(Decoder<MalformedTokenException> in)
      throws MalformedTokenException {
    int version = in.u8();
    if (version != VERSION && version != VERSION_WITHOUT_HISTORY) {
      throw new MalformedTokenException("unknown version " + version);
    }
    long cluster = in.u64();
    long group = in.varint();
    long history = version == VERSION ? in.u64() : 0;
    long read = in.varint();
    long others = in.varint();
    SortedMap<Integer, Long> byKey = new TreeMap<>();
    for (int left = in.varintCount(); left > 0; left--) {
      byKey.put(in.u32(), others + in.varint());
    }
    in.expectEnd();
    return new SessionToken(
        cluster, group, history, new Dependencies(read, new LatestWrites(others, byKey)));
  }

  public String text() {
    LatestWrites written = seen.written();
    Encoder out =
        new Encoder()
            .u8(history == 0 ? VERSION_WITHOUT_HISTORY : VERSION)
            .u64(cluster)
            .varint(group);
    if (history != 0) {
      out.u64(history);
    }
    out.varint(seen.read()).varint(written.others()).varint(written.byKey().size());
    written.byKey().forEach((hash, revision) -> out.u32(hash).varint(revision - written.others()));
    out.u32(out.toBytes().crc32c());
    return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toBytes().toArray());
  }
}
