package io.quorate.testsupport;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/// A test method that checks nothing, but writes files of the repository, such as a picture. It
/// runs only with `-Dquorate.rewrite=true`. Other builds exclude it by its tag, because the
/// campaign does not accept skipped tests.
@Tag("rewrite")
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface RewriteTask {}
