/// The loop of optimistic transactions, which the client and embedded nodes share.
@org.jspecify.annotations.NullMarked
module io.quorate.optimistic {
  requires static transitive org.jspecify;
  requires transitive io.quorate.bytes;

  exports io.quorate.optimistic to
      io.quorate.client,
      io.quorate.transaction;
}
