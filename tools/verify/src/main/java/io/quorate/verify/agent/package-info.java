/// A Java agent that lets the disk and the clock of one server fail. Only servers that `quorate
/// verify` starts have it.
package io.quorate.verify.agent;
