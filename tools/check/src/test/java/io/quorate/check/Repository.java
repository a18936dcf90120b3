package io.quorate.check;

import io.quorate.testsupport.Checkout;
import java.nio.file.Path;

/// Files of this repository.
final class Repository {
  static final Path ROOT = Checkout.ROOT;
  static final Path EXAMPLES =
      ROOT.resolve("libraries/checker/src/main/resources/io/quorate/checker/example-histories");

  private Repository() {}
}
