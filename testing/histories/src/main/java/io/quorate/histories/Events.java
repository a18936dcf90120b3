package io.quorate.histories;

/// Takes the events of a file, one after the other.
public interface Events {
  /// @param event is valid only during the call
  /// @param line the line in which it begins
  void add(HistoryEvent event, int line) throws MalformedInputException;
}
