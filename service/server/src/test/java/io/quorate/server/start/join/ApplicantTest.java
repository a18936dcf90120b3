package io.quorate.server.start.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ApplicantTest {
  @TempDir private Path folder;
  private long lastId;

  private Applicant start(String name, String... flags) {
    Stream<String> usual =
        Stream.of(
            "--name=" + name,
            "--initial-cluster-state=auto",
            "--initial-cluster=a=http://a:1,b=http://b:1",
            "--initial-advertise-peer-urls=http://%s:1".formatted(name));
    return new Applicant(
        ServerOptions.parse(Stream.concat(usual, Stream.of(flags)).toList()),
        new IdentityFile(folder.resolve(name)),
        () -> ++lastId);
  }

  /// A round in which these servers answer at the addresses of the applicant's peers.
  private static Optional<JoinAnswer.Permit> round(Applicant applicant, Applicant... peers)
      throws IOException {
    SortedMap<String, JoinAnswer> answers = new TreeMap<>();
    for (String name : applicant.peers().keySet()) {
      Bytes answer =
          peers[answers.size()].answer(JoinRequest.decode(applicant.request().encode())).encode();
      answers.put(name, JoinAnswer.decode(answer));
    }
    return applicant.decide(answers, true);
  }

  private static long id(Applicant applicant) {
    return applicant.request().member().id();
  }

  @Test
  void a_founding_needs_all_proposals_and_survives_restarts() throws IOException {
    Applicant a = start("a");
    Applicant b = start("b");
    var founded = new JoinAnswer.Founded(new TreeMap<>(Map.of("a", id(a), "b", id(b))));

    assertThat(round(a, b)).isEmpty();
    assertThat(round(b, a)).contains(founded);
    assertThat(round(start("a"), start("b"))).contains(founded);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"--engine=multi-paxos", "--initial-cluster-token=other", "--initial-backup=b.db"})
  void founders_need_the_same_settings(String flag) throws IOException {
    Applicant a = start("a");
    Applicant b = start("b", flag);

    assertThat(round(b, a)).isEmpty();
    assertThat(round(a, b)).isEmpty();
    assertThat(a.obstacle()).startsWith("b: it is empty, but differs");
  }

  @Test
  void an_unlisted_server_neither_founds_nor_answers_for_a_founder() throws IOException {
    Applicant a = start("a");
    Applicant c = start("c");

    assertThat(round(c, a, start("b"))).isEmpty();
    assertThat(c.obstacle()).contains("have not founded");
    assertThat(round(a, c)).isEmpty();
    assertThat(a.obstacle()).isEqualTo("b: c answers at its address");
  }

  @Test
  void a_copied_or_used_id_is_drawn_again() throws IOException {
    Applicant a = start("a");
    Files.copy(
        folder.resolve("a/identity"),
        Files.createDirectory(folder.resolve("b")).resolve("identity"));
    Applicant b = start("b");

    assertThat(round(b, a)).isEmpty();
    assertThat(a.decide(new TreeMap<>(Map.of("b", new JoinAnswer.IdUsed())), true)).isEmpty();
    assertThat(List.of(id(b), id(a))).containsExactly(2L, 3L);
  }

  @Test
  void no_damaged_byte_gives_another_identity() throws IOException {
    IdentityFile file = new IdentityFile(folder);
    DrawnIdentity identity = new DrawnIdentity(-1, new TreeMap<>(Map.of("a", -1L)), true);
    file.write(identity);
    assertThat(file.read()).contains(identity);

    byte[] stored = Files.readAllBytes(folder.resolve("identity"));
    for (int i = 0; i < stored.length; i++) {
      byte[] damaged = stored.clone();
      damaged[i] ^= 1;
      Files.write(folder.resolve("identity"), damaged);
      assertThat(file.read()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--initial-auth, --client-cert-auth",
    "--initial-backup=b.db, --initial-cluster-state=auto"
  })
  void initial_content_names_the_flag_that_it_needs(String flag, String needed) {
    assertThatThrownBy(() -> ServerOptions.parse(List.of(flag)))
        .isInstanceOf(FlagException.class)
        .hasMessageContaining("needs " + needed);
  }
}
