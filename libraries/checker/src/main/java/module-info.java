/// Decides whether a consistency model allows a recorded history, and explains violations.
@org.jspecify.annotations.NullMarked
module io.quorate.checker {
  requires static transitive org.apiguardian.api;
  requires static transitive org.jspecify;

  exports io.quorate.checker;
  exports io.quorate.checker.order;
  exports io.quorate.checker.session;
  exports io.quorate.checker.specification;
  exports io.quorate.checker.transaction;
}
