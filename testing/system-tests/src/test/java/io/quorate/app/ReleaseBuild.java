package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Checkout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// An earlier revision of this repository, built in a folder of its own.
final class ReleaseBuild implements AutoCloseable {
  private final Path checkout;

  private ReleaseBuild(Path checkout) {
    this.checkout = checkout;
  }

  /// Checks a revision out and builds it with Maven, which takes a minute or two.
  ///
  /// @param revision as Git understands it
  /// @param folder for the checkout; does not exist yet
  static ReleaseBuild of(String revision, Path folder) throws IOException {
    ReleaseBuild build = new ReleaseBuild(folder);
    var _ = run(Checkout.ROOT, "git", "worktree", "add", "--detach", folder.toString(), revision);
    try {
      var _ =
          run(folder, "mvn", "-q", "-B", "-pl", "app", "-am", "-Dmaven.test.skip=true", "package");
    } catch (IOException | AssertionError e) {
      build.close();
      throw e;
    }
    return build;
  }

  /// What starts a server of that revision.
  List<String> serverCommand() {
    return List.of(checkout.resolve("quorate").toString(), "server");
  }

  @Override
  public void close() throws IOException {
    var _ = run(Checkout.ROOT, "git", "worktree", "remove", "--force", checkout.toString());
  }

  private static String run(Path folder, String... command) throws IOException {
    Process process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    try {
      assertThat(process.waitFor()).as(String.join(" ", command) + "\n" + output).isZero();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
    return output;
  }
}
