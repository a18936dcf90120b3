package io.quorate.histories;

import io.quorate.checker.Nil;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads EDN, Clojure's data notation. It ignores tags, and treats lists as vectors and symbols as
/// strings.
///
/// Histories are long. So it works on bytes, and creates repeated words only once.
public final class EdnReader {
  private static final int DEPTH_MAX = 64;
  private static final int END = -1;

  /// The time to parse a number grows faster than its length.
  private static final int NUMBER_LENGTH_MAX = 1000;

  /// Words of so many digits are numbers that fit into a `long`.
  private static final int DIGITS_OF_LONG = 18;

  private static final boolean[] ENDS = all(" ,\t\n\r[](){}\";");
  private static final boolean[] SPACES = all(" ,\t\n\r");
  private static final int REMEMBERED = 1 << 10;

  private final InputStream in;
  private byte[] buffer = new byte[1 << 16];
  private int next;
  private int filled;
  private int line = 1;
  private int eventLine;

  /// The nesting depth of the current value.
  private int depth;

  /// The closing characters of the open vectors and lists around events, the innermost first.
  private final Deque<Character> closing = new ArrayDeque<>();

  private final CharsetDecoder utf8 = StandardCharsets.UTF_8.newDecoder();

  /// The elements of the open lists, maps and sets.
  private Object[] values = new Object[64];

  private int openValues;

  /// The string that is being read.
  private byte[] string = new byte[64];

  private int stringLength;

  /// Words that have been read.
  private final @Nullable Word[] remembered = new @Nullable Word[REMEMBERED];

  /// What a word means.
  private static final class Word {
    final byte[] bytes;
    final Object value;

    Word(byte[] bytes, Object value) {
      this.bytes = bytes;
      this.value = value;
    }
  }

  EdnReader(InputStream in) {
    this.in = in;
  }

  /// The value that a text stands for.
  public static Object parse(String text) throws MalformedInputException {
    try {
      EdnReader reader =
          new EdnReader(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
      Object value = reader.read();
      reader.skipSpace();
      if (reader.peek() != END) {
        throw new MalformedInputException("'%s' contains more than one value".formatted(text));
      }
      return value;
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Reads the next event. Vectors and lists around events have no meaning, but must be closed.
  ///
  /// @return false at the end of the file
  boolean readEvent(HistoryEvent event) throws IOException, MalformedInputException {
    while (true) {
      skipSpace();
      eventLine = line;
      int first = peek();
      switch (first) {
        case END -> {
          if (!closing.isEmpty()) {
            throw malformed("the file ends before its last '%c'".formatted(closing.element()));
          }
          return false;
        }
        case '[', '(' -> closing.push(take() == '[' ? ']' : ')');
        case ']', ')' -> {
          if (closing.isEmpty() || closing.pop() != first) {
            throw malformed("unmatched '%c'".formatted(first));
          }
          take();
        }
        case '#' -> skipTag();
        case '{' -> {
          take();
          readEntries(event);
          return true;
        }
        default -> {
          readLine(event);
          return true;
        }
      }
    }
  }

  /// Reads an event of Jepsen's `history.txt`: process, type, function and value, then perhaps an
  /// error in any form.
  private void readLine(HistoryEvent event) throws IOException, MalformedInputException {
    event.clear();
    Object process = read();
    if (!isWithinLine() || !(read() instanceof Keyword type) || !isWithinLine()) {
      throw malformed("%s is not a map".formatted(process));
    }
    event.put("process", process);
    event.put("type", type);
    event.put("f", read());
    if (!HistoryBuilder.isNemesis(event) && isWithinLine()) {
      event.put("value", read());
    }
    while (peek() != '\n' && peek() != END) {
      take();
    }
  }

  private boolean isWithinLine() throws IOException {
    while (peek() == ' ' || peek() == '\t') {
      take();
    }
    return peek() != '\n' && peek() != '\r' && peek() != END;
  }

  /// The line in which the last event begins.
  int eventLine() {
    return eventLine;
  }

  private void readEntries(HistoryEvent event) throws IOException, MalformedInputException {
    event.clear();
    for (skipSpace(); peek() != '}'; skipSpace()) {
      Object key = read();
      if (!(key instanceof Keyword(var name))) {
        throw malformed("the key %s is not a keyword, such as :type".formatted(key));
      }
      skipSpace();
      if (peek() == '}') {
        throw malformed("the map has no value for " + key);
      }
      event.put(name, read());
    }
    take();
  }

  private Object read() throws IOException, MalformedInputException {
    if (++depth > DEPTH_MAX) {
      throw malformed("values are nested deeper than %d".formatted(DEPTH_MAX));
    }
    skipSpace();
    int first = peek();
    Object value =
        switch (first) {
          case END -> throw cut();
          case '[' -> readUntil(']');
          case '(' -> readUntil(')');
          case '{' -> toMap(readUntil('}'));
          case '"' -> readString();
          case '\\' -> readCharacter();
          case '#' -> readHash();
          case ']', ')', '}' -> throw malformed("unmatched '%c'".formatted(first));
          default -> readWord();
        };
    depth--;
    return value;
  }

  private List<Object> readUntil(int end) throws IOException, MalformedInputException {
    take();
    int begin = openValues;
    for (skipSpace(); peek() != end; skipSpace()) {
      Object value = read();
      if (openValues == values.length) {
        values = Arrays.copyOf(values, 2 * openValues);
      }
      values[openValues++] = value;
    }
    take();
    int size = openValues - begin;
    openValues = begin;
    return switch (size) {
      case 0 -> List.of();
      case 1 -> List.of(values[begin]);
      case 2 -> List.of(values[begin], values[begin + 1]);
      default -> Arrays.asList(Arrays.copyOfRange(values, begin, begin + size));
    };
  }

  private Map<Object, Object> toMap(List<Object> entries) throws MalformedInputException {
    if (entries.size() % 2 != 0) {
      throw malformed("the map has no value for " + entries.getLast());
    }
    Map<Object, Object> map = new HashMap<>();
    for (int i = 0; i < entries.size(); i += 2) {
      if (map.put(entries.get(i), entries.get(i + 1)) != null) {
        throw malformed("a map has %s twice".formatted(entries.get(i)));
      }
    }
    return Map.copyOf(map);
  }

  private Set<Object> toSet(List<Object> elements) throws MalformedInputException {
    Set<Object> set = new HashSet<>();
    for (Object each : elements) {
      if (!set.add(each)) {
        throw malformed("a set has %s twice".formatted(each));
      }
    }
    return Set.copyOf(set);
  }

  private Object readHash() throws IOException, MalformedInputException {
    take();
    return switch (peek()) {
      case '{' -> toSet(readUntil('}'));
      case '#' -> readNumberWithoutDigits();
      default -> {
        readWord();
        yield read();
      }
    };
  }

  private Double readNumberWithoutDigits() throws IOException, MalformedInputException {
    take();
    return switch (readWord().toString()) {
      case "Inf" -> Double.POSITIVE_INFINITY;
      case "-Inf" -> Double.NEGATIVE_INFINITY;
      case "NaN" -> Double.NaN;
      default -> throw malformed("expected Inf, -Inf or NaN after '##'");
    };
  }

  private void skipTag() throws IOException, MalformedInputException {
    take();
    if (peek() == '{') {
      throw malformed("a set is not a map");
    }
    readWord();
    skipSpace();
    if (peek() == END || peek() == ']' || peek() == ')') {
      throw malformed("a tag without a map");
    }
  }

  private String readString() throws IOException, MalformedInputException {
    take();
    stringLength = 0;
    for (int each = take(); each != '"'; each = take()) {
      switch (each) {
        case END -> throw malformed("the file ends in the middle of a string");
        case '\\' -> appendEscaped();
        default -> append(each);
      }
    }
    return text(string, stringLength);
  }

  private void appendEscaped() throws IOException, MalformedInputException {
    int escaped = take();
    switch (escaped) {
      case 'n' -> append('\n');
      case 't' -> append('\t');
      case 'r' -> append('\r');
      case 'b' -> append('\b');
      case 'f' -> append('\f');
      case '"', '\\', '/' -> append(escaped);
      case 'u' -> appendUnicode();
      case END -> throw malformed("the file ends in the middle of a string");
      default -> throw malformed("'\\%c' in a string".formatted(escaped));
    }
  }

  /// Characters beyond the first 65,536 are written as two.
  private void appendUnicode() throws IOException, MalformedInputException {
    String character = String.valueOf(readHexadecimal());
    if (Character.isHighSurrogate(character.charAt(0)) && take() == '\\' && take() == 'u') {
      character += readHexadecimal();
    }
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(character)) {
      throw malformed("an incomplete surrogate pair in a string");
    }
    for (byte each : character.getBytes(StandardCharsets.UTF_8)) {
      append(each);
    }
  }

  private char readHexadecimal() throws IOException, MalformedInputException {
    StringBuilder digits = new StringBuilder();
    for (int i = 0; i < 4 && peek() != END; i++) {
      digits.append((char) take());
    }
    try {
      return (char) HexFormat.fromHexDigits(digits);
    } catch (IllegalArgumentException _) {
      throw malformed("'\\u%s' in a string".formatted(digits));
    }
  }

  /// Characters are read as strings, with the names that Clojure has for some.
  private String readCharacter() throws IOException, MalformedInputException {
    take();
    if (peek() == END) {
      throw cut();
    }
    stringLength = 0;
    append(take());
    while (!endsWord(peek())) {
      append(take());
    }
    String name = text(string, stringLength);
    return switch (name) {
      case "newline" -> "\n";
      case "space" -> " ";
      case "tab" -> "\t";
      case "return" -> "\r";
      default -> name;
    };
  }

  // ---- words

  private Object readWord() throws IOException, MalformedInputException {
    int end = endOfWord();
    int hash = 0;
    long number = 0;
    boolean digits = end > next && end - next <= DIGITS_OF_LONG;
    for (int i = next; i < end; i++) {
      int each = buffer[i];
      hash = hash * 31 + each;
      number = number * 10 + (each - '0');
      digits &= each >= '0' && each <= '9';
    }
    int begin = next;
    next = end;
    return digits ? (Object) number : known(begin, end, (hash ^ (hash >>> 10)) & (REMEMBERED - 1));
  }

  private Object known(int begin, int end, int place) throws IOException, MalformedInputException {
    Word known = remembered[place];
    if (known != null && Arrays.equals(known.bytes, 0, known.bytes.length, buffer, begin, end)) {
      return known.value;
    }
    byte[] bytes = Arrays.copyOfRange(buffer, begin, end);
    Object value = meaning(text(bytes, bytes.length));
    remembered[place] = new Word(bytes, value);
    return value;
  }

  /// Where the word that begins at the next byte ends; all of it is in the buffer then.
  private int endOfWord() throws IOException {
    int end = next;
    while (true) {
      while (end < filled && !ENDS[buffer[end] & 0xFF]) {
        end++;
      }
      int length = end - next;
      if (end < filled || !fetch()) {
        return next + length;
      }
      end = next + length;
    }
  }

  private Object meaning(String text) throws IOException, MalformedInputException {
    return switch (text) {
      case "" -> throw peek() == END ? cut() : malformed("'%c' is not a value".formatted(peek()));
      case ":" -> throw malformed("a keyword without a name");
      case "nil" -> Nil.NIL;
      case "true" -> true;
      case "false" -> false;
      default -> {
        char first = text.charAt(0);
        char second = text.length() > 1 ? text.charAt(1) : ' ';
        if (first == ':') {
          yield new Keyword(text.substring(1));
        }
        boolean signed = (first == '-' || first == '+') && Character.isDigit(second);
        yield signed || Character.isDigit(first) ? number(text) : text;
      }
    };
  }

  private Object number(String text) throws MalformedInputException {
    if (text.length() > NUMBER_LENGTH_MAX) {
      throw malformed("a number of %,d digits".formatted(text.length()));
    }
    try {
      if (text.endsWith("N")) {
        return whole(text.substring(0, text.length() - 1));
      }
      if (text.endsWith("M")) {
        return new BigDecimal(text.substring(0, text.length() - 1));
      }
      if (text.matches("[-+]?0[xX]\\p{XDigit}+")) {
        return fitted(new BigInteger(text.replaceFirst("0[xX]", ""), 16));
      }
      if (text.matches("[-+]?\\d+/\\d+")) {
        return Ratio.parse(text);
      }
      return text.matches("[-+]?\\d+") ? whole(text) : (Object) fraction(text);
    } catch (NumberFormatException _) {
      throw malformed("'%s' is not a number".formatted(text));
    }
  }

  private double fraction(String text) throws MalformedInputException {
    if (!text.matches("[-+.\\deE]+")) {
      throw new NumberFormatException(text); // Java knows more forms
    }
    double number = Double.parseDouble(text);
    if (Double.isInfinite(number)) {
      throw malformed("the number %s is too large".formatted(text));
    }
    return number;
  }

  private static Object whole(String text) {
    return fitted(new BigInteger(text));
  }

  /// A `long`, unless it is too big for one.
  static Object fitted(BigInteger number) {
    return number.bitLength() < Long.SIZE ? (Object) number.longValue() : number;
  }

  private static boolean endsWord(int each) {
    return each == END || ENDS[each];
  }

  /// Whether a byte is one of some characters.
  private static boolean[] all(String characters) {
    boolean[] all = new boolean[256];
    characters.chars().forEach(each -> all[each] = true);
    return all;
  }

  // ---- bytes

  /// Skips white space, commas, comments, and values after `#_`.
  private void skipSpace() throws IOException, MalformedInputException {
    while (true) {
      while (next < filled && SPACES[buffer[next] & 0xFF]) {
        line += buffer[next] == '\n' ? 1 : 0;
        next++;
      }
      int each = peek();
      if (each == ';') {
        while (peek() != '\n' && peek() != '\r' && peek() != END) {
          take();
        }
      } else if (each == '#' && discards()) {
        take();
        take();
        read();
      } else if (each == END || !SPACES[each]) {
        return;
      }
    }
  }

  private boolean discards() throws IOException {
    return (next + 1 < filled || fetch()) && buffer[next + 1] == '_';
  }

  private int peek() throws IOException {
    return next < filled || fetch() ? buffer[next] & 0xFF : END;
  }

  /// Gets more bytes behind those of the buffer that have not been taken. Whether there are more.
  private boolean fetch() throws IOException {
    if (next > 0) {
      System.arraycopy(buffer, next, buffer, 0, filled - next);
      filled -= next;
      next = 0;
    }
    if (filled == buffer.length) {
      buffer = Arrays.copyOf(buffer, 2 * buffer.length);
    }
    int more = in.read(buffer, filled, buffer.length - filled);
    filled += Math.max(0, more);
    return more > 0;
  }

  private int take() throws IOException {
    int taken = peek();
    if (taken != END) {
      next++;
    }
    if (taken == '\n') {
      line++;
    }
    return taken;
  }

  private void append(int each) {
    if (stringLength == string.length) {
      string = Arrays.copyOf(string, 2 * string.length);
    }
    string[stringLength++] = (byte) each;
  }

  private String text(byte[] bytes, int length) throws MalformedInputException {
    try {
      return utf8.decode(ByteBuffer.wrap(bytes, 0, length)).toString();
    } catch (CharacterCodingException _) {
      throw malformed("invalid UTF-8");
    }
  }

  private MalformedInputException cut() {
    return malformed("the file ends in the middle of a value");
  }

  private MalformedInputException malformed(String reason) {
    return new MalformedInputException(line, reason);
  }
}
