package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.quorate.bytes.system.Child;
import io.quorate.testsupport.ListedRelease;
import io.quorate.testsupport.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The cache of releases, with a release whose launcher only records its builds.
@SystemTest
class ReleaseBuildTest {
  @TempDir private Path repository;
  @TempDir private Path cache;
  private ListedRelease release;

  @BeforeEach
  void commit() throws Exception {
    Files.writeString(
        repository.resolve("quorate"),
        """
        #!/bin/sh
        if [ "${QUORATE_BUILD:-yes}" = yes ]; then
          echo build >>'%1$s/builds'
          [ ! -e '%1$s/broken' ] || { echo no compiler; exit 70; }
        fi
        echo "$@"
        """
            .formatted(repository));
    String script =
        """
        chmod +x quorate
        git init -q
        git add .
        git -c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit -qm first
        git rev-parse HEAD
        """;
    release = new ListedRelease("0.1", run(List.of("sh", "-ec", script)));
  }

  @Test
  void concurrent_users_share_one_build_and_its_servers_do_not_build() throws Exception {
    Callable<ReleaseBuild> use = this::build;
    try (ExecutorService users = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<ReleaseBuild> build : users.invokeAll(List.of(use, use))) {
        assertThat(run(build.get().serverCommand())).isEqualTo("server");
      }
    }
    assertThat(Files.readAllLines(repository.resolve("builds"))).hasSize(1);
  }

  @Test
  void an_incomplete_build_is_replaced() throws Exception {
    Path broken = Files.createFile(repository.resolve("broken"));
    assertThatIOException().isThrownBy(this::build).withMessageContaining("no compiler");
    Files.delete(broken);

    assertThat(build().launcher()).isExecutable();
    assertThat(Files.readAllLines(repository.resolve("builds"))).hasSize(2);
    try (Stream<Path> entries = Files.list(cache)) {
      assertThat(entries.filter(Files::isDirectory))
          .containsExactly(cache.resolve(release.commit()));
    }
  }

  @Test
  void a_missing_commit_is_explained() {
    release = new ListedRelease("0.1", "1".repeat(40));
    assertThatIOException()
        .isThrownBy(this::build)
        .withMessageContainingAll("release 0.1", "git fetch --unshallow");
  }

  private ReleaseBuild build() throws Exception {
    return ReleaseBuild.of(release, repository, cache);
  }

  private String run(List<String> command) throws Exception {
    // A Git hook that runs the tests has variables that name the real repository.
    return Child.of(command)
        .withoutVariables(name -> name.matches("GIT_.*|QUORATE_BUILD"))
        .in(repository)
        .runChecked()
        .strip();
  }
}
