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

  exports io.quorate.simulator to
      io.quorate.serversimulator,
      io.quorate.simulate;
  exports io.quorate.simulator.commit to
      io.quorate.simulate;
  exports io.quorate.simulator.event to
      io.quorate.serversimulator;
  exports io.quorate.simulator.fault to
      io.quorate.serversimulator,
      io.quorate.simulate;
  exports io.quorate.simulator.invariant to
      io.quorate.serversimulator;
  exports io.quorate.simulator.playground to
      io.quorate.console;
  exports io.quorate.simulator.probe to
      io.quorate.serversimulator,
      io.quorate.simulate;
  exports io.quorate.simulator.recording to
      io.quorate.console,
      io.quorate.simulate;
  exports io.quorate.simulator.scaling to
      io.quorate.simulate;
  exports io.quorate.simulator.timing to
      io.quorate.simulate;
  exports io.quorate.simulator.workload to
      io.quorate.serversimulator,
      io.quorate.simulate;
  exports io.quorate.simulator.world to
      io.quorate.serversimulator,
      io.quorate.simulate;

  uses io.quorate.simulator.ServerSimulation;

  opens io.quorate.simulator.recording to
      tools.jackson.databind;
}
