/// What users can rely on, as text: the folder `surface` lists it, and a test compares it with the
/// build.
package io.quorate.architecture.surface;
