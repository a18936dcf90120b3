/// The findings that a member reports about its cluster, for commands and the console.
package io.quorate.cli.health;
