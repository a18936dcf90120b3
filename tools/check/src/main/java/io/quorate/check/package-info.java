/// `quorate check`: its options and reports.
package io.quorate.check;
