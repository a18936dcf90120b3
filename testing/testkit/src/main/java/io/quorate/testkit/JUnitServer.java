package io.quorate.testkit;

import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A server that JUnit closes after the last class or test that uses it. Loaded only if JUnit is
/// there.
///
/// JUnit reports nested classes and tests to the extensions of the enclosing class, too, so the
/// server counts those that have not ended. If several test classes inherit the field, all of them
/// get the same object, and it starts again for each of them, with the same addresses and without
/// data.
final class JUnitServer extends QuorateServer
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private int users;

  JUnitServer(int size, List<String> flags) {
    super(size, flags);
  }

  /// Returns the general type, so that the JVM can verify the caller without loading this class.
  static QuorateServer create(int size, List<String> flags) {
    return new JUnitServer(size, flags);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    begin();
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    begin();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    end();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    end();
  }

  synchronized void begin() {
    if (users == 0 && !isOpen()) {
      open();
    }
    users++;
  }

  synchronized void end() {
    users--;
    if (users == 0) {
      shut();
    }
  }
}
