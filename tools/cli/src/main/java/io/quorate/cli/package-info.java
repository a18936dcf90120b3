/// What all commands of `quorate` share: their base classes, the options that name a cluster, and
/// output as tables, JSON and progress lines. The packages below have the commands that talk to a
/// cluster.
package io.quorate.cli;
