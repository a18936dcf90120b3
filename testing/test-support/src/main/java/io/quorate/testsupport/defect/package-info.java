/// Bugs that tests plant into the product in a child JVM, and that a simulation has to find.
package io.quorate.testsupport.defect;
