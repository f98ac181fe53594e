package org.estafette.format.data.folder;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;

/**
 * The names of a folder's files, by what they are for.
 *
 * @param other files that belong to no split
 */
public record SplitFiles(
    List<String> training, List<String> validation, List<String> test, List<String> other) {
  private static final int MAX_NAMES = 4;

  /**
   * @param all names of the files, in the order in which they are to be listed
   */
  public static SplitFiles of(List<String> all, Map<String, Split> splits) {
    return new SplitFiles(
        all.stream().filter(name -> splits.get(name) == Split.TRAINING).toList(),
        all.stream().filter(name -> splits.get(name) == Split.VALIDATION).toList(),
        all.stream().filter(name -> splits.get(name) == Split.TEST).toList(),
        all.stream().filter(name -> !splits.containsKey(name)).toList());
  }

  /** The same files, of which those that are not wanted are left out. */
  public SplitFiles usedFor(SplitUse use) {
    return switch (use) {
      case TRAINING_AND_VALIDATION -> this;
      case TRAINING -> new SplitFiles(training, List.of(), test, concat(validation, other));
      case MEASURING -> heldOut();
    };
  }

  private SplitFiles heldOut() {
    if (!validation.isEmpty()) {
      return new SplitFiles(List.of(), validation, test, concat(training, other));
    }
    return test.isEmpty()
        ? new SplitFiles(List.of(), training, test, other)
        : new SplitFiles(List.of(), test, List.of(), concat(training, other));
  }

  /** Says which file is what, one line for each use. */
  public List<Notice> notices() {
    List<Notice> lines = new ArrayList<>();
    add("training on", training, lines);
    add("validating on", validation, lines);
    add("leaving out the test data", test, lines);
    add("leaving out", other, lines);
    return lines;
  }

  /** The line for validation data that is used whole. */
  public static List<Notice> validating(String path) {
    return new SplitFiles(List.of(), List.of(path), List.of(), List.of()).notices();
  }

  private static void add(String use, List<String> names, List<Notice> lines) {
    if (!names.isEmpty()) {
      lines.add(Notice.of(Label.FILES, use + " " + listed(names)));
    }
  }

  /** The first names, and how many more there are. */
  public static String listed(List<String> names) {
    String first = String.join(", ", names.subList(0, Math.min(names.size(), MAX_NAMES)));
    return names.size() <= MAX_NAMES
        ? first
        : Texts.format("%s and %,d more", first, names.size() - MAX_NAMES);
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
