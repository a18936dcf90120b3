/// The command line, environment variables and configuration file of etcd. [EtcdFlag] is the table
/// of all flags, [FlagParser] parses a command line, and [ServerOptions] contains the validated
/// settings from which a server starts.
///
/// Every flag of etcd is known, and has a [Support]: it works, it has no effect and causes a
/// warning with the reason, or it is refused. Flags that concern security or durability are never
/// accepted without being implemented. The help text and `docs/etcd-flags.md` are generated from
/// the table.
///
/// Apart from the configuration file, this package does not open files. It does not open sockets,
/// resolve host names, or end the process.
package io.quorate.server.flags;
