/// The way of a call from its transport to its handler: [io.quorate.server.call.steps.CallSteps].
@NullMarked
package io.quorate.server.call.steps;

import org.jspecify.annotations.NullMarked;
