package io.quorate.spring;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/// Defers the resignation of a stopping leader until Spring has waited for running jobs. Spring
/// waits when it stops an executor or, with `await-termination`, when it destroys it.
final class Resignation implements SmartLifecycle, DisposableBean {
  static final String BEAN = "quorateResignation";

  private final ConfigurableApplicationContext context;
  private final Queue<Runnable> deferred = new ConcurrentLinkedQueue<>();
  private volatile boolean isRunning;

  Resignation(ConfigurableApplicationContext context) {
    this.context = context;
  }

  void defer(Runnable resign) {
    deferred.add(resign);
  }

  @Override
  public void start() {
    isRunning = true;
  }

  @Override
  public void stop() {
    isRunning = false;
    if (context.isClosed()) {
      // Spring destroys the dependents of a bean before the bean.
      for (String executor : context.getBeanNamesForType(Executor.class, false, false)) {
        context.getBeanFactory().registerDependentBean(BEAN, executor);
      }
    } else {
      resign();
    }
  }

  @Override
  public void destroy() {
    resign();
  }

  private void resign() {
    for (Runnable next = deferred.poll(); next != null; next = deferred.poll()) {
      next.run();
    }
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  @Override
  public int getPhase() {
    return Integer.MIN_VALUE;
  }
}
