/// What the server needs from its process: limits that follow from the machine and the JVM, what
/// happens without memory, the service manager, and reasons of errors for operators.
package io.quorate.server.base.process;
