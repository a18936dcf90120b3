package io.quorate.archive.store;

/// An object to which an archive refers does not exist.
public final class MissingObjectException extends ArchiveException {
  private static final long serialVersionUID = 1;

  public MissingObjectException(String location, String object) {
    super("%s/%s is missing".formatted(location, object), object);
  }
}
