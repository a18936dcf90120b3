package io.quorate.testsupport;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// The servers that this test class or method starts found a new cluster, instead of beginning at
/// the age of its [AgeSeed].
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Young {
  /// Why the test needs a new cluster.
  String value();
}
