/// `quorate simulate`, and the files it writes.
package io.quorate.simulate;
