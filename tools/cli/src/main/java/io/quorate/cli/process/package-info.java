/// Child processes that run this program, and its version.
package io.quorate.cli.process;
