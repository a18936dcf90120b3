/// `quorate bench histories`: generates histories with which the checker is measured.
package io.quorate.bench.histories;
