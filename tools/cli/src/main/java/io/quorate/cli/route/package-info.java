/// How a command offers its function to the web console: as a [Route], which maps a [Request] to an
/// [Answer]. This package knows neither the console's server nor its pages.
@org.jspecify.annotations.NullMarked
package io.quorate.cli.route;
