/// Commits, recovery and their faults, in one thread and without databases.
package io.quorate.jta.commit;
