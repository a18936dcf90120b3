/// The way of a call from its transport to its handler: [io.quorate.server.steps.CallSteps].
@NullMarked
package io.quorate.server.steps;

import org.jspecify.annotations.NullMarked;
