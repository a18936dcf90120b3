package io.quorate.spring;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.util.ReflectionUtils;

/// Turns [QuorateServiceConnection] into a bean. The customizers are records, so tests with equal
/// annotations share a cached context.
final class ServiceConnections implements ContextCustomizerFactory {
  private static final String BEAN = "quorateServer";

  @Override
  public @Nullable ContextCustomizer createContextCustomizer(
      Class<?> test, List<ContextConfigurationAttributes> attributes) {
    List<ContextCustomizer> found = new ArrayList<>();
    var onClass =
        TestContextAnnotationUtils.findMergedAnnotation(test, QuorateServiceConnection.class);
    if (onClass != null) {
      found.add(new NewServer(onClass.nodes()));
    }
    annotatedFields(test).stream().distinct().map(ServiceConnections::serverIn).forEach(found::add);
    if (found.size() > 1) {
      throw new IllegalStateException(
          test.getName() + " has more than one @QuorateServiceConnection");
    }
    return found.isEmpty() ? null : found.get(0);
  }

  private static List<Field> annotatedFields(Class<?> test) {
    List<Field> fields = new ArrayList<>();
    ReflectionUtils.doWithFields(
        test, fields::add, field -> field.isAnnotationPresent(QuorateServiceConnection.class));
    if (TestContextAnnotationUtils.searchEnclosingClass(test)) {
      fields.addAll(annotatedFields(Objects.requireNonNull(test.getEnclosingClass())));
    }
    return fields;
  }

  private static ContextCustomizer serverIn(Field field) {
    ReflectionUtils.makeAccessible(field);
    Object server =
        Modifier.isStatic(field.getModifiers()) ? ReflectionUtils.getField(field, null) : null;
    if (server == null || !TestServer.type().isInstance(server)) {
      throw new IllegalStateException(
          "@QuorateServiceConnection needs a static field with a QuorateServer: " + field);
    }
    return new GivenServer(server);
  }

  private record NewServer(int nodes) implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      RootBeanDefinition server = new RootBeanDefinition(TestServer.type());
      server.setInstanceSupplier(() -> TestServer.start(nodes));
      server.setDestroyMethodName("close");
      ((BeanDefinitionRegistry) context.getBeanFactory()).registerBeanDefinition(BEAN, server);
    }
  }

  private record GivenServer(Object server) implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      context.getBeanFactory().registerSingleton(BEAN, server);
    }
  }
}
