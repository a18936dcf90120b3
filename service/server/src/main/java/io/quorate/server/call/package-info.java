/// A client's call, whatever its transport. [io.quorate.server.call.ApiMethod] declares a method, a
/// transport builds a [io.quorate.server.call.Call] of it, and [io.quorate.server.call.Api] passes
/// that through the steps.
@NullMarked
package io.quorate.server.call;

import org.jspecify.annotations.NullMarked;
