package io.quorate.archivelibraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.archive.store.ObjectStore;
import io.quorate.archive.store.ScratchFile;
import io.quorate.archive.store.StoreProbe;
import io.quorate.archive.store.StoreRefusedException;
import io.quorate.bytes.Bytes;
import io.quorate.testsupport.Minio;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.utils.Md5Utils;

/// A real MinIO, and a server that fails as S3's documentation says that it may.
@SystemTest
class S3StoreTest {
  @TempDir private static Path folder;
  private static Minio minio;

  @BeforeAll
  static void start() throws Exception {
    System.setProperty("aws.disableEc2Metadata", "true");
    minio = new Minio(folder);
  }

  @AfterAll
  static void stop() {
    minio.close();
  }

  private static AwsSettings settings() throws IOException {
    return new AwsSettings(Minio.CLIENT_VARIABLES);
  }

  private static S3Store open(String prefix) throws IOException {
    return S3Store.open(Minio.BUCKET, prefix, Optional.of(minio.endpoint()), settings());
  }

  private static boolean create(ObjectStore store, String name, Bytes content) throws IOException {
    try (ScratchFile file = new ScratchFile(folder)) {
      file.append(content);
      return store.create(name, file.channel());
    }
  }

  @Test
  void an_object_is_created_once_and_read_in_ranges() throws IOException {
    try (S3Store store = open("with space/+ü")) {
      assertThat(create(store, "a/b", Bytes.utf8("first"))).isTrue();
      assertThat(create(store, "a/b", Bytes.utf8("second"))).isFalse();
      assertThat(store.read("a/b", 1, 3).toUtf8()).isEqualTo("irs");
      assertThat(store.read("a/b", 3, 100).toUtf8()).isEqualTo("st");
      assertThat(store.read("a/b", 5, 1).isEmpty()).isTrue();
      assertThat(store.list("a", 5)).containsExactly(new ObjectStore.Listed("b", 5));
      store.delete("a/b");
      store.delete("a/b");
      assertThatThrownBy(() -> store.read("a/b", 0, 1)).isInstanceOf(NoSuchFileException.class);
    }
  }

  @Test
  void a_listing_has_more_than_one_page() throws IOException {
    List<String> names = IntStream.range(0, 1100).mapToObj("%04d"::formatted).toList();
    try (S3Store store = open("")) {
      for (String name : names) {
        create(store, "many/" + name, Bytes.utf8("x"));
      }
      create(store, "many-more/0", Bytes.utf8("x"));
      assertThat(store.list("many", Integer.MAX_VALUE))
          .extracting(ObjectStore.Listed::name)
          .isEqualTo(names);
      assertThat(store.list("many", 2))
          .extracting(ObjectStore.Listed::name)
          .containsExactly("0000", "0001");
    }
  }

  @Test
  void a_large_object_is_uploaded_in_parts_and_only_once() throws IOException {
    byte[] content = new byte[(int) (2 * S3Store.PART_BYTES + 1)];
    new Random(1).nextBytes(content);
    try (S3Store store = open("large")) {
      assertThat(create(store, "a/b", Bytes.wrap(content))).isTrue();
      assertThat(create(store, "a/b", Bytes.wrap(new byte[content.length]))).isFalse();
      assertThat(Arrays.equals(store.read("a/b", 0, content.length).toArray(), content)).isTrue();
    }
  }

  @Test
  void a_missing_bucket_is_not_taken_for_a_missing_object() throws IOException {
    try (S3Store store = S3Store.open("absent", "", Optional.of(minio.endpoint()), settings())) {
      assertThatThrownBy(() -> store.read("a/b", 0, 1))
          .isInstanceOf(StoreRefusedException.class)
          .hasMessageContainingAll("s3://absent/a/b", "NoSuchBucket");
    }
  }

  @Test
  void minio_passes_the_probe() throws IOException {
    try (S3Store store = open("probed")) {
      StoreProbe.check(store, 1);
    }
  }

  @Test
  void a_refusal_before_the_body_of_an_upload_keeps_its_status() throws IOException {
    Bytes content = Bytes.wrap(new byte[4 << 20]);
    try (S3Store store = open("early")) {
      assertThat(create(store, "a/b", content)).isTrue();
      assertThat(create(store, "a/b", content)).isFalse();
      assertThat(store.folders()).containsExactly("a");
    }
    AwsSettings wrong =
        new AwsSettings(Map.of("AWS_ACCESS_KEY_ID", "nobody", "AWS_SECRET_ACCESS_KEY", "wrong"));
    try (S3Store store = S3Store.open(Minio.BUCKET, "", Optional.of(minio.endpoint()), wrong)) {
      assertThatThrownBy(() -> create(store, "a/b", content))
          .isExactlyInstanceOf(IOException.class)
          .hasMessageContaining("status 403");
    }
  }

  @Test
  void an_endpoint_without_tls_is_named() throws IOException {
    URI endpoint = URI.create("https://" + minio.endpoint().getAuthority());
    try (S3Store store = S3Store.open(Minio.BUCKET, "", Optional.of(endpoint), settings())) {
      assertThatThrownBy(() -> store.list("a", 1))
          .isInstanceOf(StoreRefusedException.class)
          .hasMessageContaining("does not speak TLS");
    }
  }

  private interface Mock {
    void answer(int number, HttpExchange exchange) throws IOException;
  }

  private interface Use {
    void run(S3Store store) throws IOException;
  }

  private static void withMock(Mock mock, Use use) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    AtomicInteger requests = new AtomicInteger();
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            mock.answer(requests.incrementAndGet(), exchange);
          }
        });
    server.start();
    URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    try (S3Store store = S3Store.open("bucket", "", Optional.of(endpoint), settings())) {
      use.run(store);
    } finally {
      server.stop(0);
    }
  }

  private static void refuse(HttpExchange exchange, int status, String code) throws IOException {
    byte[] body =
        "<Error><Code>%s</Code><Message>no</Message></Error>".formatted(code).getBytes(UTF_8);
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }

  @Test
  void each_object_and_part_has_the_checksum_that_object_lock_needs() throws IOException {
    List<Boolean> matches = new CopyOnWriteArrayList<>();
    withMock(
        (_, exchange) -> {
          String md5 = Md5Utils.md5AsBase64(exchange.getRequestBody());
          if (exchange.getRequestMethod().equals("PUT")) {
            matches.add(md5.equals(exchange.getRequestHeaders().getFirst("Content-MD5")));
          }
          exchange.sendResponseHeaders(200, 0);
          exchange
              .getResponseBody()
              .write("<Result><UploadId>1</UploadId></Result>".getBytes(UTF_8));
        },
        store -> {
          create(store, "a/b", Bytes.utf8("content"));
          create(store, "a/c", Bytes.wrap(new byte[(int) S3Store.PART_BYTES + 1]));
        });
    assertThat(matches).containsExactly(true, true, true);
  }

  @Test
  void a_put_is_sent_again_completely() throws IOException {
    List<String> bodies = new CopyOnWriteArrayList<>();
    withMock(
        (number, exchange) -> {
          bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          if (number == 1) {
            refuse(exchange, 503, "SlowDown");
          } else {
            exchange.sendResponseHeaders(200, -1);
          }
        },
        store -> assertThat(create(store, "a/b", Bytes.utf8("content"))).isTrue());
    assertThat(bodies).containsExactly("content", "content");
  }

  @Test
  void a_response_that_breaks_off_is_not_taken_for_a_short_object() throws IOException {
    withMock(
        (number, exchange) -> {
          exchange.sendResponseHeaders(206, 7);
          exchange.getResponseBody().write("content".getBytes(UTF_8), 0, number == 1 ? 3 : 7);
          exchange.getResponseBody().flush();
        },
        store -> assertThat(store.read("a/b", 0, 7).toUtf8()).isEqualTo("content"));
  }

  @Test
  void a_conflict_of_conditional_puts_may_be_tried_again() throws IOException {
    withMock(
        (_, exchange) -> refuse(exchange, 409, "ConditionalRequestConflict"),
        store ->
            assertThatThrownBy(() -> create(store, "a/b", Bytes.utf8("x")))
                .isExactlyInstanceOf(IOException.class));
  }

  @Test
  void a_store_that_ignores_the_condition_is_refused() throws IOException {
    withMock(
        (_, exchange) -> {
          exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(200, -1);
        },
        store ->
            assertThatThrownBy(() -> StoreProbe.check(store, 1))
                .hasMessageContaining("If-None-Match"));
  }
}
