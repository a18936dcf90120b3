/// The former names of [io.quorate.runtime.event], kept so that existing programs still compile.
/// Every type here delegates to its replacement, and no other code uses this package.
package io.quorate.runtime.observation;
