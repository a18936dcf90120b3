package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.bytes.system.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// No file of the repository contains a path or a host name that exists only on some machines.
class PortabilityTest {
  /// Quorate is installed in `/opt/quorate`. Container images have Java in `/opt/java` or
  /// `/opt/jre`.
  private static final Pattern SOMEBODYS_FOLDER =
      Pattern.compile(
          "(?<![\\w.}/-])/(?!opt/(?:quorate|java|jre)\\b)"
              + "(home|Users|root|work|mnt|srv|opt)/[\\w.-]+");

  private static final Pattern HOST =
      Pattern.compile("https?://([\\w-]+(?:\\.[\\w-]+)*\\.[a-z]{2,})\\b", Pattern.CASE_INSENSITIVE);

  private static final Pattern REPOSITORY =
      Pattern.compile("<(repository|pluginRepository|mirror|distributionManagement)>");

  /// Hosts that stand for a format, a licence, a project or text that we speak of, or for any host.
  private static final Set<String> HOSTS =
      Set.of(
          "maven.apache.org",
          "www.apache.org",
          "www.w3.org",
          "json-schema.org",
          "etcd.io",
          "github.com",
          "raft.github.io",
          "www.beikejiedeliulangmao.top",
          "example.com");

  /// Names that are reserved for examples, and the servers and the service of a cluster in
  /// Kubernetes.
  private static final Pattern ANY_HOST =
      Pattern.compile("[\\w-]+\\.example(\\.com)?|quorate-\\d\\.quorate|quorate\\.default\\.svc");

  @Test
  void no_file_names_a_folder_or_host_of_one_machine() throws Exception {
    List<String> found = new ArrayList<>();
    for (String file : trackedFiles()) {
      String text = Project.text(file);
      offences(text).forEach(each -> found.add(file + ": " + each));
    }
    assertThat(found).isEmpty();
  }

  @Test
  void a_folder_or_host_of_one_machine_is_detected() {
    String folder = "/ho" + "me/ada/quorate";
    String host = "https:" + "//maven.corp.example.net/central";
    String repository = "<mirr" + "or>";
    String other = "/op" + "t/tools/quorate";
    String text =
        """
        cd %s
        url=%s
        %s
        fine: /tmp/a /usr/lib/jvm ${HOME:-/root} etc/work/x
        fine: http://localhost:2379 http://10.0.0.1:1 http://www.w3.org/2001
        fine: /opt/quorate/bin http://ui.example http://quorate-0.quorate:2380
        not fine: %s
        """
            .formatted(folder, host, repository, other);
    assertThat(offences(text))
        .containsExactly("/ho" + "me/ada", "/op" + "t/tools", "maven.corp.example.net", repository);
  }

  private static List<String> offences(String text) {
    List<String> found = new ArrayList<>();
    SOMEBODYS_FOLDER.matcher(text).results().map(MatchResult::group).forEach(found::add);
    Matcher host = HOST.matcher(text);
    while (host.find()) {
      if (!HOSTS.contains(host.group(1)) && !ANY_HOST.matcher(host.group(1)).matches()) {
        found.add(host.group(1));
      }
    }
    REPOSITORY.matcher(text).results().map(MatchResult::group).forEach(found::add);
    return found;
  }

  private static List<String> trackedFiles() throws IOException, InterruptedException {
    assumeTrue(
        Files.exists(Project.ROOT.resolve(".git")),
        "skipped: not a checkout, so it is not known which files belong to it");
    Child git = Child.of("git", "-c", "safe.directory=*", "ls-files", "-z").in(Project.ROOT);
    String names = git.separateErrors().runChecked();
    return List.of(names.split("\0", -1)).stream()
        .filter(name -> !name.isEmpty() && Files.isRegularFile(Project.ROOT.resolve(name)))
        .toList();
  }
}
