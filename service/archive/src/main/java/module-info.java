/// Continuous backup: the format of archives, the archiver, and what reads archives.
@org.jspecify.annotations.NullMarked
module io.quorate.archive {
  requires static transitive org.jspecify;
  requires transitive io.quorate.backup;
  requires transitive io.quorate.client;

  exports io.quorate.archive.format to
      io.quorate.app,
      io.quorate.cli;
  exports io.quorate.archive.read to
      io.quorate.app,
      io.quorate.cli;
  exports io.quorate.archive.store to
      io.quorate.app,
      io.quorate.archivelibraries,
      io.quorate.cli;
  exports io.quorate.archive.write to
      io.quorate.app;

  uses io.quorate.archive.store.ArchiveLibraries;
}
