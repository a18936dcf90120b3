/// Decides whether a consistency model allows a recorded history. Begin with these classes:
///
/// - [io.quorate.checker.History] holds the operations.
/// - [io.quorate.checker.Operation] is one call with its result.
/// - [io.quorate.checker.specification.Specification] describes the object.
/// - [io.quorate.checker.order.Linearizable] is the usual model.
/// - [io.quorate.checker.Verdict] is the answer, with a counter-example.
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
