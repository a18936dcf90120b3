/// `quorate migrate`: copies a running cluster to another one.
@org.jspecify.annotations.NullMarked
package io.quorate.migrate;
