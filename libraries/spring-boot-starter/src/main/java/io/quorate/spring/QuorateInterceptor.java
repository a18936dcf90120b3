package io.quorate.spring;

import static org.apiguardian.api.API.Status.STABLE;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.apiguardian.api.API;
import org.springframework.beans.factory.annotation.Qualifier;

/// Marks a gRPC `ClientInterceptor` bean for the calls to the cluster, on its class or its `@Bean`
/// method. The starter ignores other interceptors, which may add the credentials of other services.
@API(status = STABLE)
@Documented
@Qualifier
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD, ElementType.PARAMETER})
public @interface QuorateInterceptor {}
