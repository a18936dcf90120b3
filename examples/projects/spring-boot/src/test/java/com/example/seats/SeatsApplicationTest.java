package com.example.seats;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.web.servlet.client.RestTestClient;

@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
class SeatsApplicationTest {
  @TempDir private static Path directory;

  private RestTestClient client;

  @DynamicPropertySource
  static void cluster(DynamicPropertyRegistry properties) throws IOException {
    String address = "127.0.0.1:" + freePort();
    properties.add("cluster.directory", () -> directory);
    properties.add("cluster.members", () -> address);
    properties.add("cluster.found", () -> true);
  }

  @BeforeEach
  void connect(@LocalServerPort int port) {
    client = RestTestClient.bindToServer().baseUrl("http://localhost:" + port).build();
  }

  @Test
  void the_first_reservation_of_a_seat_wins() {
    client.get().uri("/seats/12C").exchange().expectStatus().isNotFound();
    client.put().uri("/seats/12C?guest=ada").exchange().expectStatus().isOk();
    client.put().uri("/seats/12C?guest=bob").exchange().expectStatus().isEqualTo(409);
    client.get().uri("/seats/12C").exchange().expectBody(String.class).isEqualTo("ada");
  }

  @Test
  void the_health_of_the_application_includes_the_cluster() {
    client
        .get()
        .uri("/actuator/health")
        .exchange()
        .expectStatus()
        .isOk()
        .expectBody()
        .jsonPath("$.components.cluster.details.leader")
        .isEqualTo(1);
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    }
  }
}
