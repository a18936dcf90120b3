package io.quorate.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.cli.Json;
import io.quorate.cli.keys.FolderPage.Folder;
import io.quorate.cli.keys.FolderPage.Key;
import io.quorate.cli.route.RefusedException;
import io.quorate.cli.route.Request;
import io.quorate.cli.route.Route;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyRange;
import io.quorate.client.ReadLevel;
import io.quorate.testkit.QuorateServer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class KeyRoutesTest {
  @RegisterExtension static final QuorateServer ETCD = QuorateServer.start();

  private static final Bytes SLASH = Bytes.utf8("/");

  private final EtcdClient client = ETCD.client();

  @BeforeEach
  void clean() {
    client.delete(KeyRange.prefix(Bytes.EMPTY));
  }

  private void put(String... keys) {
    for (String key : keys) {
      client.put(Bytes.utf8(key), Bytes.utf8("value"));
    }
  }

  private static String text(FolderPage.Entry entry) {
    return switch (entry) {
      case Key(var found) -> found.key().toUtf8();
      case Folder(var prefix, var keys) -> "%s %d".formatted(prefix.toUtf8(), keys);
    };
  }

  private FolderPage page(String prefix, Bytes separator) {
    Bytes folder = Bytes.utf8(prefix);
    return FolderPage.read(client, ReadLevel.LINEARIZABLE, folder, separator, folder, folder);
  }

  @Test
  void a_page_has_the_keys_and_folders_directly_below_a_prefix() {
    put("/a/1", "/a/2/3", "b", "b/", "b//", "b/c/d", "b:1", "z");
    assertThat(page("", SLASH).entries())
        .extracting(KeyRoutesTest::text)
        .containsExactly("/a/ 2", "b", "b/ 3", "b:1", "z");
    assertThat(page("b/", SLASH).entries())
        .extracting(KeyRoutesTest::text)
        .containsExactly("b/", "b//", "b/c/ 1");
    assertThat(page("", Bytes.utf8(":")).entries())
        .extracting(KeyRoutesTest::text)
        .contains("b: 1", "b/c/d");
    assertThat(page("", Bytes.EMPTY).entries()).hasSize(8);
  }

  @Test
  void a_full_folder_is_skipped_and_its_keys_are_counted() {
    for (int i = 0; i < 120; i++) {
      put("full/%03d".formatted(i));
    }
    put("a", "next/1");
    assertThat(page("", SLASH).entries())
        .extracting(KeyRoutesTest::text)
        .containsExactly("a", "full/ 120", "next/ 1");
  }

  @Test
  void the_last_folder_may_have_no_key_behind_it() {
    Bytes last = Bytes.wrap(new byte[] {-1, '/'});
    for (int i = 0; i < 60; i++) {
      client.put(Bytes.wrap(new byte[] {-1, '/', (byte) i}), Bytes.EMPTY);
    }
    assertThat(page("", SLASH).entries()).containsExactly(new Folder(last, 60));
    assertThat(page("", Bytes.wrap(new byte[] {-1})).next()).isEmpty();
  }

  @Test
  void pages_follow_each_other() {
    for (int i = 0; i < 300; i++) {
      put("%03d".formatted(i));
    }
    FolderPage first = page("", SLASH);
    FolderPage second =
        FolderPage.read(
            client,
            ReadLevel.LINEARIZABLE,
            Bytes.EMPTY,
            SLASH,
            Bytes.EMPTY,
            first.next().orElseThrow());
    assertThat(first.entries().size() + second.entries().size()).isEqualTo(300);
    assertThat(second.next()).isEmpty();
  }

  private Object ask(String path, boolean allowsWrites, Map<String, String> parameters, Object body)
      throws Exception {
    Route route =
        KeyRoutes.of(client, allowsWrites).stream()
            .filter(each -> each.path().equals(path))
            .findFirst()
            .orElseThrow();
    Request request = new Request(parameters, Bytes.utf8(Json.line(body)));
    return Json.read(route.handler().answer(request).body().toUtf8(), Map.class);
  }

  @Test
  void a_key_that_somebody_else_has_changed_is_not_overwritten() throws Exception {
    put("k");
    Object change = new KeyRoutes.Change("default", "aw", "bmV3", 1);
    assertThatThrownBy(() -> ask("/api/keys/put", true, Map.of(), change))
        .isInstanceOf(RefusedException.class)
        .hasMessage("the key has changed in the meantime");
    assertThatThrownBy(() -> ask("/api/keys/delete", true, Map.of(), change))
        .isInstanceOf(RefusedException.class);
    assertThat(ask("/api/keys/value", false, Map.of("key", "aw"), List.of()).toString())
        .contains("value=dmFsdWU");
  }

  /// A length-delimited field of protobuf, with less than 128 bytes.
  private static String field(int number, String content) {
    return Character.toString(number << 3 | 2) + Character.toString(content.length()) + content;
  }

  private static String protobuf(String kind) {
    String metadata = field(1, "db") + field(3, "shop") + field(12, field(2, "pin-1234"));
    return "k8s\0"
        + field(1, field(1, "v1") + field(2, kind))
        + field(2, field(1, metadata) + field(2, field(1, "pin-1234")));
  }

  private String value(String key, Map<String, String> options) throws Exception {
    Map<String, String> parameters = new HashMap<>(options);
    parameters.put("key", KeyRoutes.base64(Bytes.utf8(key)));
    return ask("/api/keys/value", false, parameters, List.of()).toString();
  }

  @Test
  void a_kubernetes_object_has_its_kind_name_namespace_and_fields() throws Exception {
    client.put(Bytes.utf8("k"), Bytes.utf8(protobuf("ConfigMap")));

    assertThat(value("k", Map.of()))
        .contains("{apiVersion=v1, kind=ConfigMap, name=db, namespace=shop}")
        .contains("metadata:\n  name: db\n", "\n2:\n  1: pin-1234\n");
  }

  @Test
  void a_value_that_only_begins_like_an_object_is_sent_as_it_is() throws Exception {
    for (String text : List.of("k8s\0", "k8s\0\n~", "{", "{\"kind\":[],\"apiVersion\":{}}")) {
      client.put(Bytes.utf8("k"), Bytes.utf8(text));

      assertThat(value("k", Map.of())).contains("value=").doesNotContain("object=", "outline=");
    }
  }

  @Test
  void no_version_of_a_secret_is_sent_until_it_is_asked_for() throws Exception {
    Map<String, String> secrets =
        Map.of(
            "/tenant/protobuf", protobuf("Secret"),
            "/tenant/json", "{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"data\":\"pin-1234\"}",
            "/registry/secrets/shop/unknown-format", "pin-1234");
    for (var secret : secrets.entrySet()) {
      String key = secret.getKey();
      Bytes content = Bytes.utf8(secret.getValue());
      client.put(Bytes.utf8(key), content);
      String revision = "" + client.get(Bytes.utf8(key), ReadLevel.LINEARIZABLE).revision();
      assertThat(value(key, Map.of())).doesNotContain("value=", "pin-1234");

      put(key);

      assertThat(value(key, Map.of("revision", revision))).doesNotContain("value=", "pin-1234");
      assertThat(value(key, Map.of("revision", revision, "reveal", "")))
          .contains(KeyRoutes.base64(content));
    }
  }

  @Test
  void without_permission_no_request_can_write() {
    assertThat(KeyRoutes.of(client, false)).allMatch(route -> route.bodyMax() == 0);
  }

  @Test
  void older_versions_are_found_until_they_are_compacted() throws Exception {
    put("k", "other", "k", "other", "k");
    long last = client.get(Bytes.utf8("k"), ReadLevel.LINEARIZABLE).first().get().modRevision();
    Map<String, String> before = Map.of("key", "aw", "before", "" + last);
    assertThat(ask("/api/keys/versions", false, before, List.of()).toString())
        .isEqualTo(
            "{versions=[{modRevision=%d, version=2, readAt=%d}, {modRevision=%d, version=1, readAt=%d}], isCompacted=false}"
                .formatted(last - 2, last - 1, last - 4, last - 3));
    client.compact(last - 1);
    assertThat(ask("/api/keys/versions", false, before, List.of()).toString())
        .contains("version=2")
        .endsWith("isCompacted=true}");
  }
}
