package io.quorate.spring;

import io.quorate.testkit.QuorateServer;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.ClassUtils;

/// Application contexts with the starter, and one server for all tests.
final class Contexts {
  static final QuorateServer SERVER = QuorateServer.start();

  private Contexts() {}

  /// With all auto-configurations that the starter declares, but without transactions.
  static ApplicationContextRunner starter() {
    Class<?>[] declared =
        ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
            .filter(name -> name.startsWith("io.quorate."))
            .map(name -> ClassUtils.resolveClassName(name, null))
            .toArray(Class<?>[]::new);
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(declared))
        .withPropertyValues(
            "quorate.endpoints=" + SERVER.uri(), "quorate.transactions.enabled=false");
  }
}
