package io.quorate.spring;

import jakarta.jms.ConnectionFactory;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.messaginghub.pooled.jms.JmsPoolXAConnectionFactory;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.connection.DelegatingConnectionFactory;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.MessageListenerContainer;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.util.ClassUtils;

/// Without the manager, Spring Boot gives JMS listeners transacted sessions. With it, their
/// sessions must follow the manager's transactions, or the broker does not redeliver after a
/// rollback.
final class ListenerCheck {
  private static final String POOL = "org.messaginghub.pooled.jms.JmsPoolXAConnectionFactory";

  private ListenerCheck() {}

  static Optional<String> problem(ListableBeanFactory beans) {
    return Stream.concat(
            beans.getBeanProvider(MessageListenerContainer.class).stream(),
            beans.getBeanProvider(JmsListenerEndpointRegistry.class).stream()
                .flatMap(registry -> registry.getListenerContainers().stream()))
        .filter(DefaultMessageListenerContainer.class::isInstance)
        .map(DefaultMessageListenerContainer.class::cast)
        .filter(ListenerCheck::usesManager)
        .flatMap(listener -> cause(listener).map(cause -> describe(listener, cause)).stream())
        .findFirst();
  }

  private static String describe(DefaultMessageListenerContainer listener, String cause) {
    String name = listener.getDestinationName();
    return "the JMS listener of %s would lose the message of a failed transaction, because %s"
        .formatted(name == null ? listener.getDestination() : name, cause);
  }

  /// The getter is not public.
  private static boolean usesManager(DefaultMessageListenerContainer listener) {
    return new DirectFieldAccessor(listener).getPropertyValue("transactionManager")
        instanceof JtaTransactionManager;
  }

  private static Optional<String> cause(DefaultMessageListenerContainer listener) {
    if (listener.getCacheLevel() >= DefaultMessageListenerContainer.CACHE_SESSION) {
      return Optional.of(
          "it caches its session. Use the cache level CACHE_NONE or CACHE_CONNECTION");
    }
    if (listener.isSessionTransacted() || joins(listener.getConnectionFactory())) {
      return Optional.empty();
    }
    return Optional.of(
        "its ConnectionFactory does not join Quorate's transactions."
            + " Add the dependency org.messaginghub:pooled-jms and let Spring Boot build the"
            + " ConnectionFactory, or set spring.jms.listener.session.transacted=true");
  }

  private static boolean joins(@Nullable ConnectionFactory factory) {
    if (factory instanceof DelegatingConnectionFactory wrapper) {
      return joins(wrapper.getTargetConnectionFactory());
    }
    return factory instanceof BrokerConnectionFactory
        || (ClassUtils.isPresent(POOL, null)
            && factory instanceof JmsPoolXAConnectionFactory pool
            && pool.getTransactionManager() != null);
  }
}
