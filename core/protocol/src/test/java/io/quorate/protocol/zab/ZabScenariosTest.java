package io.quorate.protocol.zab;

import io.quorate.protocol.scenario.Scenarios;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

class ZabScenariosTest {
  @TestFactory
  Stream<DynamicTest> scenarios() throws IOException {
    return Scenarios.in("zab", ZabProtocol.INSTANCE);
  }
}
