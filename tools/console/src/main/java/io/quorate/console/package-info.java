/// The server of the web console. [ConsoleServer] answers the requests of a browser on the same
/// machine, [HtmlExport] puts the pages and one result into a file that needs no server.
@org.jspecify.annotations.NullMarked
package io.quorate.console;
