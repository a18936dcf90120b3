package io.quorate.testsupport.defect;

import java.util.List;
import java.util.function.LongFunction;

/// The simulations in which some of the planted defects are looked for. An implementation needs a
/// public constructor without parameters, because each worker JVM creates its own instance.
public interface DefectSimulation {
  /// The name of the only variant of a defect that is looked for once.
  String PLAIN = "";

  /// The variants of the simulation that each have to find the defect, such as one for each engine.
  /// The list is empty if the defect needs another simulation.
  List<String> variants(PlantedDefect defect);

  /// A function that runs a seed and returns the name of the broken rule, or an empty text. Details
  /// may follow the name after a colon. An exception counts as a rule with the simple name of its
  /// class.
  LongFunction<String> runs(PlantedDefect defect, String variant);
}
