/// The parts of archives that need large libraries. Only commands that use an archive load them,
/// through [io.quorate.archive.store.ArchiveLibraries].
package io.quorate.archivelibraries;
