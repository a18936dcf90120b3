package io.quorate.campaign;

import java.util.List;
import java.util.Locale;

/// A part of the campaign. Each test class belongs to exactly one stage, so a new class cannot be
/// left out. Stages run one after the other, in this order.
enum Stage {
  TESTS("all classes that no other stage has"),
  SEEDS("simulations and random walks, with fresh seeds"),
  DEFECTS("all planted defects"),
  PROCESSES("real servers under faults"),
  PROGRAMS("Kubernetes, Kafka, Dubbo, Patroni, databases, and the example projects"),
  UPGRADE("upgrades, the step back, and the stored data of all releases"),
  SPEED("CPU, bytes written and memory next to the previous release; 300 tenants next to one");

  private final String description;

  Stage(String description) {
    this.description = description;
  }

  static Stage of(TestClass test) {
    String name = test.simpleName();
    if (name.endsWith("SpeedProcessTest")) {
      return SPEED;
    } else if (name.matches("(Backup)?UpgradeProcessTest|StoredDataTest")) {
      return UPGRADE;
    } else if (name.startsWith("Planted")) {
      return DEFECTS;
    } else if (test.usesSeeds()) {
      return SEEDS;
    } else if (name.matches("(Kubernetes[A-Za-z]*|Helm|Kafka|Dubbo|Patroni|Projects)ProcessTest")
        || name.equals("OrdersApplicationTest")
        || test.name().startsWith("io.quorate.jta.bank.")) {
      return PROGRAMS;
    }
    return test.module().equals("testing/system-tests") ? PROCESSES : TESTS;
  }

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  String description() {
    return description;
  }

  /// What Maven needs for this stage. Seeds and defects use all processors by themselves, and
  /// compute long enough for the optimising compiler.
  List<String> mavenOptions() {
    return switch (this) {
      case TESTS, PROCESSES, PROGRAMS, UPGRADE, SPEED -> List.of();
      case SEEDS, DEFECTS ->
          List.of(
              "--threads=1",
              "-Dquorate.test.parallel=false",
              "-Dquorate.test.jvm=${quorate.test.optimising} -XX:NewRatio=1 -Xms512m");
    };
  }
}
