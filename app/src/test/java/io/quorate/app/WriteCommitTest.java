package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The script that tells a build its commit, in a small repository.
@SystemTest
class WriteCommitTest {
  private static final String SCRIPT = "app/src/build/write-commit";

  @TempDir private Path repository;
  private String head;

  @BeforeEach
  void commit() throws Exception {
    for (String file : new String[] {SCRIPT, ".gitattributes"}) {
      Files.createDirectories(repository.resolve(file).getParent());
      Files.copy(Checkout.ROOT.resolve(file), repository.resolve(file));
    }
    head =
        shell(
            """
            git init -q
            git add .
            git -c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit -qm first
            git rev-parse HEAD
            """);
  }

  @Test
  void a_checkout_names_its_head() throws Exception {
    assertThat(commitOf(".")).hasSizeGreaterThanOrEqualTo(40).isEqualTo(head);
  }

  @Test
  void changes_that_are_not_committed_are_marked() throws Exception {
    var _ = shell("echo >>.gitattributes");
    assertThat(commitOf(".")).isEqualTo(head + "-dirty");
  }

  @Test
  void an_archive_knows_its_commit_without_a_repository() throws Exception {
    var _ = shell("mkdir unpacked; git archive HEAD | tar x -C unpacked; rm -rf .git");
    assertThat(commitOf("unpacked")).isEqualTo(head);
  }

  @Test
  void a_copy_does_not_name_the_repository_around_it() throws Exception {
    var _ = shell("mkdir copy; cp -R app copy");
    assertThat(commitOf("copy")).isEqualTo("unknown");
  }

  @Test
  void the_file_is_not_written_again_for_the_same_commit() throws Exception {
    var _ = commitOf(".");
    Path file = Files.setLastModifiedTime(repository.resolve("out/id"), FileTime.fromMillis(0));
    var _ = commitOf(".");
    assertThat(Files.getLastModifiedTime(file).toMillis()).isZero();
  }

  private String commitOf(String sources) throws Exception {
    return shell("sh %s/%s out/id; cat out/id".formatted(sources, SCRIPT));
  }

  private String shell(String script) throws Exception {
    // A Git hook that runs the tests has variables that name the real repository.
    return Child.of("sh", "-ec", script)
        .withoutVariables(name -> name.startsWith("GIT_"))
        .in(repository)
        .runChecked()
        .strip();
  }
}
