/// The production code of a whole cluster in one thread, under faults, from one seed.
@org.jspecify.annotations.NullMarked
module io.quorate.simulator {
  requires static transitive org.jspecify;
  requires com.fasterxml.jackson.annotation;
  requires transitive io.quorate.checker;
  requires transitive io.quorate.kv;
  requires transitive io.quorate.runtime;
  requires transitive io.quorate.store;
  requires tools.jackson.core;
  requires tools.jackson.databind;

  exports io.quorate.simulator;
  exports io.quorate.simulator.commit;
  exports io.quorate.simulator.event;
  exports io.quorate.simulator.fault;
  exports io.quorate.simulator.invariant;
  exports io.quorate.simulator.probe;
  exports io.quorate.simulator.recording;
  exports io.quorate.simulator.scaling;
  exports io.quorate.simulator.timing;
  exports io.quorate.simulator.workload;
  exports io.quorate.simulator.world;

  uses io.quorate.simulator.ServerSimulation;

  opens io.quorate.simulator.recording to
      tools.jackson.databind;
}
