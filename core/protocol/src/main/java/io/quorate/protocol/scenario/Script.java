package io.quorate.protocol.scenario;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// The text of a scenario: blocks of lines between blank ones. A block has commands, then `----`,
/// then their effects. A block without `----` has no visible effects. `#` starts a comment, and
/// `#zh` the same comment in Chinese. `#!` starts a comment about the decisive step: the next one.
public final class Script {
  private static final String RULE = "----";
  private static final String CHINESE = "#zh";
  private static final String DECISIVE = "#!";

  /// The comment above a command that was added, see [WhatIf].
  static final String ADDED = "# What if";

  private final List<Block> blocks;

  private Script(List<Block> blocks) {
    this.blocks = List.copyOf(blocks);
  }

  /// @param line the number of its first line, from 1
  /// @param commands with comments, as in the file
  record Block(int line, List<String> commands, boolean ruled, List<String> outcome) {
    Block {
      commands = List.copyOf(commands);
      outcome = List.copyOf(outcome);
    }

    private boolean isProse() {
      return commands.stream().allMatch(Script::isComment);
    }

    private List<String> lines() {
      List<String> lines = new ArrayList<>(commands);
      if (ruled) {
        lines.add(RULE);
        lines.addAll(outcome);
      }
      return lines;
    }
  }

  /// A command with the number of its line.
  public record Command(int line, String text) {
    private static final String SILENTLY = "silently ";
    private static final List<String> BUNDLES = List.of("settle", "deliver", "drop", "delay");

    /// Whether its effects are not part of the text.
    public boolean isSilent() {
      return text.startsWith(SILENTLY);
    }

    /// The command without `silently`.
    String action() {
      return isSilent() ? text.substring(SILENTLY.length()).strip() : text;
    }

    String verb() {
      return action().split("\\s+", 2)[0];
    }

    /// Whether it may concern several messages, each in a step of its own.
    boolean isBundle() {
      return BUNDLES.contains(verb());
    }

    /// The part of a bundle that concerns one message.
    ///
    /// @param choice the words that choose the message
    String single(String choice) {
      String verb = verb().equals("settle") ? "deliver" : verb();
      return (isSilent() ? SILENTLY : "") + verb + " " + choice;
    }
  }

  /// A part of the story: consecutive comments.
  ///
  /// @param line the number of its first line
  /// @param chinese empty if it is not translated
  /// @param isDecisive whether the scenario is about what follows at once
  public record Chapter(int line, String english, String chinese, boolean isDecisive) {}

  static boolean isComment(String line) {
    return line.startsWith("#");
  }

  public static Script parse(String text) {
    List<Block> blocks = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    int number = 0;
    for (String line : (text + "\n\n").lines().map(String::stripTrailing).toList()) {
      number++;
      if (!line.isEmpty()) {
        lines.add(line);
      } else if (!lines.isEmpty()) {
        blocks.add(block(number - lines.size(), lines));
        lines.clear();
      }
    }
    return new Script(blocks);
  }

  private static Block block(int number, List<String> lines) {
    int rule = lines.indexOf(RULE);
    return rule < 0
        ? new Block(number, lines, false, List.of())
        : new Block(number, lines.subList(0, rule), true, lines.subList(rule + 1, lines.size()));
  }

  public List<Command> commands() {
    List<Command> commands = new ArrayList<>();
    for (Block block : blocks) {
      for (int i = 0; i < block.commands.size(); i++) {
        if (!isComment(block.commands.get(i))) {
          commands.add(new Command(block.line + i, block.commands.get(i)));
        }
      }
    }
    return commands;
  }

  /// The lines of the commands that [WhatIf] has added.
  public List<Integer> addedLines() {
    List<Integer> lines = new ArrayList<>();
    for (Block block : blocks) {
      for (int i = 1; i < block.commands.size(); i++) {
        if (block.commands.get(i - 1).equals(ADDED)) {
          lines.add(block.line + i);
        }
      }
    }
    return lines;
  }

  /// A script with these lines instead of one command.
  ///
  /// @param number of the command, from 0
  Script withLines(int number, List<String> lines) {
    int line = commands().get(number).line();
    List<Block> changed = new ArrayList<>();
    for (Block block : blocks) {
      int index = line - block.line;
      if (index < 0 || index >= block.commands.size()) {
        changed.add(block);
      } else {
        List<String> commands = new ArrayList<>(block.commands);
        commands.remove(index);
        commands.addAll(index, lines);
        changed.add(new Block(block.line, commands, block.ruled, block.outcome));
      }
    }
    return new Script(changed);
  }

  /// A script without the story below a command. The lines up to that command keep their numbers.
  ///
  /// @param number of the command, from 0
  Script withoutStoryAfter(int number) {
    int line = commands().get(number).line();
    List<Block> kept = new ArrayList<>();
    for (Block block : blocks) {
      List<String> lines = new ArrayList<>();
      for (int i = 0; i < block.commands.size(); i++) {
        if (block.line + i <= line || !isStory(block.commands.get(i))) {
          lines.add(block.commands.get(i));
        }
      }
      if (!lines.isEmpty()) {
        kept.add(new Block(block.line, lines, block.ruled, block.outcome));
      }
    }
    return new Script(kept);
  }

  /// The story of the scenario, in parts that belong to the commands below them.
  public List<Chapter> chapters() {
    List<Chapter> chapters = new ArrayList<>();
    for (Block block : blocks) {
      int begin = 0;
      for (int i = 1; i <= block.commands.size(); i++) {
        if (i == block.commands.size()
            || isStory(block.commands.get(i)) != isStory(block.commands.get(begin))) {
          if (isStory(block.commands.get(begin))) {
            chapters.add(chapter(block.line + begin, block.commands.subList(begin, i)));
          }
          begin = i;
        }
      }
    }
    return chapters;
  }

  private static boolean isStory(String line) {
    return isComment(line) && !line.equals(ADDED);
  }

  private static Chapter chapter(int line, List<String> comments) {
    StringBuilder english = new StringBuilder();
    StringBuilder chinese = new StringBuilder();
    boolean isDecisive = comments.getFirst().startsWith(DECISIVE);
    for (String comment : comments) {
      if (comment.startsWith(CHINESE)) {
        chinese.append(comment.substring(CHINESE.length()).strip());
      } else {
        String text = comment.substring(comment.startsWith(DECISIVE) ? DECISIVE.length() : 1);
        english.append(english.isEmpty() ? "" : " ").append(text.strip());
      }
    }
    return new Chapter(line, english.toString(), chinese.toString(), isDecisive);
  }

  /// The same commands with these outcomes, one list for each command.
  Script withOutcomes(List<List<String>> outcomes) {
    List<Block> performed = new ArrayList<>();
    Iterator<List<String>> next = outcomes.iterator();
    int line = 1;
    for (Block block : blocks) {
      List<String> outcome = new ArrayList<>();
      for (String command : block.commands) {
        if (!isComment(command)) {
          outcome.addAll(next.next());
        }
      }
      boolean ruled = !outcome.isEmpty() || (block.ruled && !block.isProse());
      if (ruled && outcome.isEmpty()) {
        outcome.add("nothing happens");
      }
      Block now = new Block(line, block.commands, ruled, outcome);
      performed.add(now);
      line += now.lines().size() + 1;
    }
    return new Script(performed);
  }

  public String text() {
    return String.join(
            "\n\n", blocks.stream().map(block -> String.join("\n", block.lines())).toList())
        + "\n";
  }
}
