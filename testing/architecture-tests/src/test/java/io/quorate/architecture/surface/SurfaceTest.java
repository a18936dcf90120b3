package io.quorate.architecture.surface;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Project;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The folder `surface` lists all that users can rely on. What is added to the product is added to
/// these files by `-Dquorate.rewrite=true`, in the same commit. What the files list must stay.
class SurfaceTest {
  @Test
  void java_types_and_their_members() throws IOException {
    compare("java.txt", "Java types that users program against.", JavaSurface.list());
  }

  @Test
  void a_promised_signature_names_only_promised_types() {
    assertThat(JavaSurface.withUnpromisedTypes(JavaSurface.list()))
        .as("mark the type with @API(status = STABLE), or the member with @API(status = INTERNAL)")
        .isEmpty();
  }

  /// The module `api` has generated classes, and `test-support` is only used by tests.
  @Test
  void exactly_the_packages_with_promised_types_are_exported_to_everybody() {
    List<String> exported =
        Project.shippedModules().stream()
            .filter(module -> !List.of("api", "test-support").contains(module))
            .flatMap(module -> Project.descriptor(module).exports().stream())
            .filter(export -> !export.isQualified())
            .map(ModuleDescriptor.Exports::source)
            .toList();
    assertThat(exported)
        .containsExactlyInAnyOrderElementsOf(JavaSurface.packages(JavaSurface.list()));
  }

  @Test
  void an_unpromised_type_in_a_signature_is_detected() {
    Listing listing = new Listing();
    listing.addAll(
        "class io.quorate.a.Known",
        List.of("io.quorate.a.Known same()", "void take(io.quorate.a.Other)"));
    assertThat(JavaSurface.withUnpromisedTypes(listing))
        .containsExactly("class io.quorate.a.Known: void take(io.quorate.a.Other)");
  }

  @Test
  void commands_with_their_options_and_exit_codes() throws IOException {
    compare("commands.txt", "Commands, with their options and exit codes.", CommandSurface::list);
  }

  @Test
  void unstable_commands_and_options_are_not_promised() {
    Listing built = CommandSurface.list(new Listing());

    assertThat(built.things()).noneMatch(thing -> thing.startsWith("quorate kubernetes"));
    assertThat(built.has("quorate bench tenants", "--tenants N")).isTrue();
    assertThat(built.has("quorate bench tenants", "--cpu-limit RATIO")).isFalse();
  }

  @Test
  void protocol_buffers_of_the_api() throws IOException {
    compare("protos.txt", "Services, messages and enums of the gRPC API.", ProtoSurface.list());
  }

  @Test
  void paths_of_the_http_server() throws IOException {
    compare("http.txt", "Paths that a server answers over HTTP.", HttpSurface.list());
  }

  @Test
  void metrics(@TempDir Path folder) throws IOException {
    compare("metrics.txt", "Metrics of a server, with their types.", MetricsSurface.list(folder));
  }

  @Test
  void versions_of_stored_and_sent_data() throws IOException {
    compare("formats.txt", "Versions of the data that is stored and sent.", FormatSurface.list());
  }

  private static void compare(String name, String comment, Listing built) throws IOException {
    compare(name, comment, _ -> built);
  }

  private static void compare(String name, String comment, UnaryOperator<Listing> list)
      throws IOException {
    Path file = Project.ROOT.resolve("surface").resolve(name);
    Listing known = Listing.read(file);
    Listing built = list.apply(known);
    assertThat(known.without(built))
        .as(
            "%s lists what the build no longer has. Users rely on it: restore it, deprecated if there"
                + " is something better. A line that begins with 'all' must not grow either, because that"
                + " breaks record patterns, switches or implementations: add a new type or a default method",
            file)
        .isEmpty();
    if (Boolean.getBoolean("quorate.rewrite")) {
      built.write(file, comment);
    } else {
      assertThat(built.without(known))
          .as("%s lacks what is new: run this test with -Dquorate.rewrite=true", file)
          .isEmpty();
    }
  }
}
