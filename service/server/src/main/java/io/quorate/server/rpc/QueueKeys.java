package io.quorate.server.rpc;

import io.quorate.bytes.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// The range of keys in which clients wait for a lock or an election: all that begin with its name
/// and a slash.
public record QueueKeys(Bytes prefix, Bytes end) {
  public static QueueKeys of(Bytes name) {
    byte[] end = concat(name, "/");
    end[end.length - 1]++; // '/' becomes '0'
    return new QueueKeys(Bytes.wrap(concat(name, "/")), Bytes.wrap(end));
  }

  /// The key of the client with this lease.
  public Bytes key(long lease) {
    return Bytes.wrap(concat(prefix, Long.toString(lease, 16)));
  }

  private static byte[] concat(Bytes name, String more) {
    byte[] tail = more.getBytes(StandardCharsets.US_ASCII);
    byte[] all = Arrays.copyOf(name.toArray(), name.length() + tail.length);
    System.arraycopy(tail, 0, all, name.length(), tail.length);
    return all;
  }
}
