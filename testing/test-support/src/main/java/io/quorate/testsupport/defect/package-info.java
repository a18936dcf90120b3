/// Bugs that tests compile into a copy of the product, and that a simulation has to find.
package io.quorate.testsupport.defect;
