/// Auto-configuration for Spring Boot 3.5 and 4.
@org.jspecify.annotations.NullMarked
module io.quorate.springbootstarter {
  requires static transitive org.apiguardian.api;
  requires static transitive org.jspecify;
  requires transitive io.quorate.client;
  requires io.grpc;
  requires spring.beans;
  requires spring.boot;
  requires spring.boot.autoconfigure;
  requires spring.context;
  requires spring.core;
  // Each of these activates a part.
  requires static io.quorate.jta;
  requires static jakarta.messaging;
  requires static micrometer.core;
  requires static pooled.jms;
  requires static spring.boot.actuator;
  requires static spring.boot.health;
  requires static spring.boot.jdbc;
  requires static spring.boot.jms;
  requires static spring.integration.core;
  requires static spring.jdbc;
  requires static spring.jms;
  requires static spring.test;
  requires static spring.tx;
  // Only the compiler reads it, on the health classes.
  requires static com.fasterxml.jackson.annotation;

  exports io.quorate.spring;

  opens io.quorate.spring;
}
