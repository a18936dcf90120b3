package io.quorate.histories;

import io.quorate.checker.transaction.Step;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads the text format of the checkers Plume, PolySI and AWDIT: a step in each line,
/// `r(key,value,session,transaction)` or `w(...)`. The transaction -1 stands for failed writes.
///
/// The steps of a transaction are not always together, so all steps are kept until the end of the
/// file, as numbers: objects would need five times the memory.
final class PlumeReader {
  private static final long FAILED = -1;
  private static final String FORM = "r(key,value,session,transaction) or w(...), with numbers";

  /// A number with fewer digits fits into a `long`.
  private static final int DIGITS_MAX = 18;

  private final InputStream in;
  private final TransactionBuilder history;

  private final byte[] buffer = new byte[1 << 16];
  private int next;
  private int filled;

  /// The current line without its end, and how far it was parsed.
  private byte[] text = new byte[1 << 8];

  private int length;
  private int parsed;
  private int line;

  /// The places of the transactions in the order of their first steps.
  private final Map<Long, Integer> places = new HashMap<>();

  private final List<Long> sessions = new ArrayList<>();
  private long lastTransaction = FAILED;
  private int lastPlace;

  /// For each step its key, its value, and the place of its transaction, or the complement (`~`) of
  /// that if it writes.
  private long[] keys = new long[1 << 10];

  private long[] values = new long[1 << 10];
  private int[] owners = new int[1 << 10];
  private int steps;

  private PlumeReader(InputStream in, TransactionBuilder history) {
    this.in = in;
    this.history = history;
  }

  static void read(InputStream in, TransactionBuilder history)
      throws IOException, MalformedInputException {
    PlumeReader reader = new PlumeReader(in, history);
    while (reader.readLine()) {
      reader.skipSpace();
      if (reader.parsed < reader.length) {
        reader.add();
      }
    }
    reader.addTransactions();
  }

  private void add() throws MalformedInputException {
    byte kind = text[parsed++];
    if (kind != 'r' && kind != 'w') {
      throw malformed();
    }
    require('(');
    long key = number(',');
    long value = number(',');
    long session = number(',');
    long transaction = number(')');
    skipSpace();
    if (parsed < length) {
      throw malformed();
    }
    if (transaction == FAILED) {
      history.add(session, List.of(step(kind == 'w', key, value)), false);
      return;
    }
    int place = place(transaction, session);
    if (steps == keys.length) {
      keys = Arrays.copyOf(keys, 2 * steps);
      values = Arrays.copyOf(values, 2 * steps);
      owners = Arrays.copyOf(owners, 2 * steps);
    }
    keys[steps] = key;
    values[steps] = value;
    owners[steps++] = kind == 'w' ? ~place : place;
  }

  private int place(long transaction, long session) throws MalformedInputException {
    if (transaction != lastTransaction) {
      Integer known = places.putIfAbsent(transaction, sessions.size());
      lastPlace = known == null ? sessions.size() : known;
      lastTransaction = transaction;
      if (known == null) {
        sessions.add(session);
      }
    }
    if (sessions.get(lastPlace) != session) {
      throw new MalformedInputException(
          line,
          "transaction %d belongs to session %d and to session %d"
              .formatted(transaction, sessions.get(lastPlace), session));
    }
    return lastPlace;
  }

  private void addTransactions() {
    int[] end = new int[sessions.size() + 1];
    for (int i = 0; i < steps; i++) {
      end[place(i) + 1]++;
    }
    for (int place = 0; place < sessions.size(); place++) {
      end[place + 1] += end[place];
    }
    int[] sorted = new int[steps];
    for (int i = 0; i < steps; i++) {
      sorted[end[place(i)]++] = i;
    }
    int first = 0;
    for (int place = 0; place < sessions.size(); place++) {
      Step[] all = new Step[end[place] - first];
      for (int i = 0; i < all.length; i++) {
        int step = sorted[first + i];
        all[i] = step(owners[step] < 0, keys[step], values[step]);
      }
      history.add(sessions.get(place), Arrays.asList(all), true);
      first = end[place];
    }
  }

  private int place(int step) {
    return owners[step] < 0 ? ~owners[step] : owners[step];
  }

  private static Step step(boolean writes, long key, long value) {
    return writes ? Step.write(key, value) : Step.read(key, value);
  }

  /// The number that ends before a character.
  private long number(char end) throws MalformedInputException {
    skipSpace();
    int begin = parsed;
    boolean negative = parsed < length && text[parsed] == '-';
    if (negative || (parsed < length && text[parsed] == '+')) {
      parsed++;
    }
    int firstDigit = parsed;
    long number = 0;
    while (parsed < length && text[parsed] >= '0' && text[parsed] <= '9') {
      number = 10 * number + text[parsed++] - '0';
    }
    int digits = parsed - firstDigit;
    if (digits == 0) {
      throw malformed();
    }
    if (digits > DIGITS_MAX) {
      number = longNumber(begin);
    } else if (negative) {
      number = -number;
    }
    skipSpace();
    require(end);
    return number;
  }

  private long longNumber(int begin) throws MalformedInputException {
    try {
      return Long.parseLong(new String(text, begin, parsed - begin, StandardCharsets.ISO_8859_1));
    } catch (NumberFormatException _) {
      throw malformed();
    }
  }

  private void require(char expected) throws MalformedInputException {
    if (parsed == length || text[parsed] != expected) {
      throw malformed();
    }
    parsed++;
  }

  private void skipSpace() {
    while (parsed < length && text[parsed] >= 0 && text[parsed] <= ' ') {
      parsed++;
    }
  }

  private MalformedInputException malformed() {
    String all = new String(text, 0, length, StandardCharsets.ISO_8859_1);
    return new MalformedInputException(
        line, "%s is no step: expected %s".formatted(all.strip(), FORM));
  }

  /// Whether there is another line. `\n`, `\r` or both end it.
  private boolean readLine() throws IOException {
    length = 0;
    parsed = 0;
    if (!hasNext()) {
      return false;
    }
    line++;
    while (hasNext() && buffer[next] != '\n' && buffer[next] != '\r') {
      if (length == text.length) {
        text = Arrays.copyOf(text, 2 * length);
      }
      text[length++] = buffer[next++];
    }
    if (hasNext() && buffer[next++] == '\r' && hasNext() && buffer[next] == '\n') {
      next++;
    }
    return true;
  }

  private boolean hasNext() throws IOException {
    if (next == filled) {
      next = 0;
      filled = Math.max(0, in.read(buffer));
    }
    return next < filled;
  }
}
