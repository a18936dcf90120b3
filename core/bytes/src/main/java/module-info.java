/// Byte sequences, the encoder and decoder of all binary formats, and the escaping of untrusted
/// text.
@org.jspecify.annotations.NullMarked
module io.quorate.bytes {
  requires static transitive org.apiguardian.api;
  requires static transitive org.jspecify;

  exports io.quorate.bytes;
}
