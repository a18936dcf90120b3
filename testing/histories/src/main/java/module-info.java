/// The formats of history files, and the names of consistency models.
@org.jspecify.annotations.NullMarked
module io.quorate.histories {
  requires static transitive org.jspecify;
  requires transitive io.quorate.checker;
  requires transitive tools.jackson.databind;
  requires io.quorate.flags;

  exports io.quorate.histories to
      io.quorate.check,
      io.quorate.workloads;
}
