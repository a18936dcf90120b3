package io.quorate.runtime;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/// As [Notes], but most texts are in state files, [#PER_FILE] in each. When there are more than
/// [#FILES_MAX] files, all are replaced by one.
///
/// Texts that are damaged are fetched from other members. The command `copy 3` adds the text of
/// note 3 again, so it needs that.
@SuppressWarnings("deprecation") // a part of MissingParts is deprecated for users only
final class NotesInFiles extends Notes {
  static final String COPY = "copy ";
  static final String LOST = "lost";

  /// With this begins the answer of a member that has taken a text for lost. The log entry follows.
  static final String LOST_SINCE = "lost since ";

  /// The answer of a member that has had a text and does not have it any more.
  static final String MISSING = "missing";

  static final int PER_FILE = 4;
  static final int FILES_MAX = 3;

  private static final String MARK = "in files";

  private sealed interface Note {
    record InMemory(String text) implements Note {}

    record InFile(StateFile file, long offset, int length) implements Note {}
  }

  /// Some notes in a new file.
  private record Moved(StateFile.Part part, List<Note> notes) {}

  private Optional<StateFiles> files = Optional.empty();
  private List<Note> notes = new ArrayList<>();
  private final Map<StateFile, StateFile.Part> parts = new LinkedHashMap<>();
  private boolean moving;

  /// Changes when another state is loaded.
  private int generation;

  /// Damaged texts, by their positions.
  private final SortedSet<Integer> missing = new TreeSet<>();

  private boolean isFetching;
  private Missing wanted = new Missing();

  /// The answers to earlier questions.
  final List<Bytes> lateAnswers = new ArrayList<>();

  /// From which entry on the last lost text is lost.
  long lostSince;

  /// The members that have not given up the last missing text.
  List<NodeId> undecided = List.of();

  /// Whether it can do that.
  boolean repairs = true;

  /// Whether a restart would miss damaged texts, too.
  boolean areMissingForGood = true;

  /// Whether it cannot load a state of which a part is damaged.
  boolean needsAllToLoad;

  /// The files that the node wants to be checked.
  final List<Optional<String>> checked = new ArrayList<>();

  @Override
  public void useFiles(StateFiles given) {
    files = Optional.of(given);
  }

  @Override
  public Integer apply(long index, Bytes command) {
    String text = command.toUtf8();
    notes.add(
        new Note.InMemory(
            text.startsWith(COPY) ? needed(Integer.parseInt(text.substring(5))) : text));
    moveIfDue();
    return notes.size();
  }

  private String needed(int position) {
    try {
      return text(notes.get(position));
    } catch (IOException e) {
      if (isLost(position, e)) {
        return LOST;
      }
      throw new UnavailableStateException(e);
    }
  }

  private boolean isLost(int position, IOException why) {
    missing.add(position);
    return files.orElseThrow().damaged(((Note.InFile) notes.get(position)).file, why);
  }

  @Override
  public boolean runMaintenance() {
    if (!missing.isEmpty() && !isFetching) {
      isFetching = true;
      files.orElseThrow().fetch(wanted);
    }
    return false;
  }

  @Override
  public boolean repairsFiles() {
    return repairs;
  }

  @Override
  public void checkFiles(Optional<String> damaged) {
    checked.add(damaged);
  }

  /// The positions of texts.
  @Override
  public Callable<Bytes> part(Bytes question) {
    int position = Integer.parseInt(question.toUtf8());
    if (position >= notes.size()) {
      throw new UnavailableStateException(new IllegalStateException("there is no such text yet"));
    }
    Note note = notes.get(position);
    return () -> {
      try {
        return Bytes.utf8(text(note));
      } catch (IOException e) {
        if (!areMissingForGood) {
          throw new UnavailableStateException(e);
        }
        return Bytes.EMPTY;
      }
    };
  }

  /// What is wanted from the other members. A state that was loaded has its own.
  private final class Missing implements StateFiles.MissingParts {
    /// What the others are asked for. If nobody has it, the next one follows.
    private int asked = -1;

    private boolean isNotFound;
    private long lostElsewhere = Long.MAX_VALUE;
    private boolean isMissingElsewhere;

    @Override
    public Optional<Bytes> question() {
      isFetching = !missing.isEmpty();
      if (missing.isEmpty()) {
        return Optional.empty();
      }
      SortedSet<Integer> next = missing.tailSet(isNotFound ? asked + 1 : asked);
      int position = next.isEmpty() ? missing.first() : next.first();
      isNotFound = false;
      if (position != asked) {
        asked = position;
        lostElsewhere = Long.MAX_VALUE;
      }
      return Optional.of(Bytes.utf8("" + asked));
    }

    @Override
    public void answered(Bytes part) {
      String text = part.toUtf8();
      isMissingElsewhere = text.equals(MISSING);
      if (text.startsWith(LOST_SINCE)) {
        lostElsewhere = Long.parseLong(text.substring(LOST_SINCE.length()));
      } else if (!part.isEmpty() && !isMissingElsewhere) {
        replaceBy(text);
      }
    }

    private void replaceBy(String text) {
      notes.set(asked, new Note.InMemory(text));
      missing.remove(asked);
    }

    @Override
    public void answeredLate(Bytes part) {
      lateAnswers.add(part);
    }

    @Override
    public void notFound(boolean isLost) {
      isNotFound = true;
    }

    @Override
    public void lost(long since) {
      replaceBy(LOST);
      lostSince = since;
    }

    @Override
    public void undecided(Collection<NodeId> members) {
      undecided = List.copyOf(members);
    }

    @Override
    public boolean isMissingForGood() {
      return areMissingForGood;
    }

    @Override
    public boolean isMissingElsewhere() {
      return isMissingElsewhere;
    }

    @Override
    public long lostElsewhere() {
      return lostElsewhere;
    }
  }

  private void moveIfDue() {
    long inMemory = notes.stream().filter(Note.InMemory.class::isInstance).count();
    if (moving || inMemory < PER_FILE || files.isEmpty() || !missing.isEmpty()) {
      return;
    }
    boolean all = parts.size() >= FILES_MAX;
    move(all ? 0 : notes.size() - (int) inMemory, all);
  }

  /// Its files say from now on which texts are missing.
  void record() {
    areMissingForGood = true;
    files.orElseThrow().requestSnapshot();
  }

  /// Replaces all files by one.
  void replaceFiles() {
    move(0, true);
  }

  private void move(int from, boolean all) {
    moving = true;
    List<Note> moved = List.copyOf(notes.subList(from, notes.size()));
    int begun = generation;
    files.get().background(() -> write(moved), written -> moved(from, all, written, begun));
  }

  private Moved write(List<Note> moved) throws IOException {
    StateFile file = files.orElseThrow().create();
    List<Note> result = new ArrayList<>();
    try {
      for (Note note : moved) {
        Bytes page = Bytes.utf8(text(note));
        result.add(new Note.InFile(file, file.append(page.asBuffer()), page.length()));
      }
    } catch (DamagedSnapshotException _) {
      result.clear(); // the notes stay where they are until they are repaired
    }
    return new Moved(file.sync(), result);
  }

  private void moved(int from, boolean all, Moved written, int begun) {
    moving = false;
    if (begun != generation || written.notes.isEmpty()) {
      files.orElseThrow().release(written.part.file());
      return;
    }
    if (all) {
      releaseAll();
    }
    parts.put(written.part.file(), written.part);
    for (int i = 0; i < written.notes.size(); i++) {
      notes.set(from + i, written.notes.get(i));
    }
    moveIfDue();
  }

  private void releaseAll() {
    parts.keySet().forEach(files.orElseThrow()::release);
    parts.clear();
  }

  private static String text(Note note) throws IOException {
    return switch (note) {
      case Note.InMemory(var text) -> text;
      case Note.InFile(var file, var offset, var length) -> file.read(offset, length).toUtf8();
    };
  }

  @Override
  public List<String> texts() {
    List<String> texts = new ArrayList<>();
    for (int i = 0; i < notes.size(); i++) {
      try {
        texts.add(text(notes.get(i)));
      } catch (IOException e) {
        var _ = isLost(i, e);
        texts.add("cannot be read");
      }
    }
    return texts;
  }

  /// The names of the files that the state needs.
  List<String> fileNames() {
    return parts.keySet().stream().map(StateFile::name).toList();
  }

  @Override
  public View view() {
    return new Saved(List.copyOf(notes), List.copyOf(parts.values()));
  }

  private record Saved(List<Note> notes, List<StateFile.Part> files) implements View {
    @Override
    public void writeTo(OutputStream out) throws IOException {
      List<String> texts = new ArrayList<>();
      for (Note note : notes) {
        texts.add(text(note));
      }
      write(out, texts);
    }

    @Override
    public void saveTo(OutputStream out) throws IOException {
      Map<StateFile, Integer> positions = new HashMap<>();
      files.forEach(part -> positions.put(part.file(), positions.size()));
      List<String> lines = new ArrayList<>(List.of(MARK));
      for (Note note : notes) {
        lines.add(
            switch (note) {
              case Note.InMemory(var text) -> "text " + text;
              case Note.InFile(var file, var offset, var length) ->
                  "page %d %d %d".formatted(positions.get(file), offset, length);
            });
      }
      write(out, lines);
    }

    private static void write(OutputStream out, List<String> lines) throws IOException {
      out.write(String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
    }
  }

  @Override
  public Runnable load(InputStream in) throws IOException {
    throw new IOException("the node passes the files, too");
  }

  @Override
  public Runnable load(InputStream in, List<StateFile.Part> given) throws IOException {
    List<String> lines = new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    List<Note> loaded = new ArrayList<>();
    if (lines.isEmpty() || !lines.getFirst().equals(MARK)) {
      lines.forEach(line -> loaded.add(new Note.InMemory(line)));
    } else {
      lines.stream().skip(1).forEach(line -> loaded.add(parse(line, given)));
    }
    if (needsAllToLoad) {
      for (Note note : loaded) {
        var _ = text(note);
      }
    }
    return () -> {
      generation++;
      missing.clear();
      isFetching = false;
      wanted = new Missing();
      releaseAll();
      notes = loaded;
      given.forEach(part -> parts.put(part.file(), part));
    };
  }

  private static Note parse(String line, List<StateFile.Part> files) {
    if (line.startsWith("text ")) {
      return new Note.InMemory(line.substring(5));
    }
    String[] page = line.split(" ", -1);
    return new Note.InFile(
        files.get(Integer.parseInt(page[1])).file(),
        Long.parseLong(page[2]),
        Integer.parseInt(page[3]));
  }
}
