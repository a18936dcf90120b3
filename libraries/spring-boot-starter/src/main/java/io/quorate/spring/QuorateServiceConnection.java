package io.quorate.spring;

import static org.apiguardian.api.API.Status.STABLE;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.apiguardian.api.API;

/// Connects the application context of a test to a `QuorateServer` of `quorate-testkit`, which
/// becomes a bean.
///
/// On a test class, it starts a server that is closed with the context. On a static field, it uses
/// the server in that field, and does not close it.
@API(status = STABLE)
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD})
public @interface QuorateServiceConnection {
  /// The size of the cluster that is started; without effect on a field.
  int nodes() default 1;
}
