/// The sequential behaviour of objects.
///
/// Implement [io.quorate.checker.specification.Specification] to check an object of your own. A
/// specification does not know concurrency, processes or time.
package io.quorate.checker.specification;
