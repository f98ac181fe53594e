package org.estafette.format.data.folder;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The parts of a data set, with the words by which the library {@code datasets} knows them. */
public enum Split {
  TRAINING("train", "training"),
  VALIDATION("validation", "valid", "dev", "val"),
  TEST("test", "testing", "eval", "evaluation");

  private static final Pattern BETWEEN_WORDS = Pattern.compile("[-._ 0-9/]+");

  /** The names that {@code push_to_hub} gives. */
  private static final Pattern SHARD =
      Pattern.compile("(?:.*/)?data/([^/]+)-\\d{5}-of-\\d{5}[^/]*\\.[^/]*");

  @SuppressWarnings("ImmutableEnumChecker") // made by List.of
  private final List<String> words;

  Split(String... words) {
    this.words = List.of(words);
  }

  /** What {@code datasets} calls it. */
  public String usualName() {
    return words.getFirst();
  }

  /** The split that a name holds as a whole word: {@code my-val2}, but not {@code medieval}. */
  public static Optional<Split> in(String name) {
    List<String> all = List.of(BETWEEN_WORDS.split(name.toLowerCase(Locale.ROOT)));
    return Stream.of(values()).filter(split -> !Collections.disjoint(all, split.words)).findFirst();
  }

  /** Whether a name is one of the words and nothing else. */
  public static boolean isWord(String name) {
    return in(name).filter(s -> s.words.contains(name.toLowerCase(Locale.ROOT))).isPresent();
  }

  /**
   * The splits of those files that have one. As in {@code datasets}, the first kind of name that
   * occurs decides for all: names of shards, of folders, or of files.
   *
   * @param paths with slashes
   */
  static Map<String, Split> of(List<String> paths) {
    Map<String, Split> splits = ofShards(paths);
    if (splits.isEmpty()) {
      splits = named(paths, path -> path.substring(0, path.lastIndexOf('/') + 1));
    }
    return splits.isEmpty()
        ? named(paths, path -> path.substring(path.lastIndexOf('/') + 1))
        : splits;
  }

  /** The name of each file's split. Shards may have any such name, as "train_sft". */
  public static Map<String, String> namesOf(List<String> paths) {
    Map<String, String> names = new HashMap<>();
    for (String path : paths) {
      Matcher shard = SHARD.matcher(path);
      if (path.startsWith("data/") && shard.matches()) {
        names.put(path, shard.group(1));
      }
    }
    if (names.isEmpty()) {
      of(paths).forEach((path, split) -> names.put(path, split.usualName()));
    }
    return names;
  }

  private static Map<String, Split> ofShards(List<String> paths) {
    List<String> plainTraining = new ArrayList<>();
    Map<String, Split> splits = new HashMap<>();
    for (String path : paths) {
      Matcher shard = SHARD.matcher(path);
      if (shard.matches()) {
        in(shard.group(1)).ifPresent(split -> splits.put(path, split));
        if (shard.group(1).equals("train")) {
          plainTraining.add(path);
        }
      }
    }
    if (!plainTraining.isEmpty()) {
      // Beside "train", a name such as "train_small" is a split of its own.
      splits.values().removeIf(TRAINING::equals);
      plainTraining.forEach(path -> splits.put(path, TRAINING));
    }
    return splits;
  }

  private static Map<String, Split> named(List<String> paths, Function<String, String> part) {
    Map<String, Split> splits = new HashMap<>();
    for (String path : paths) {
      in(part.apply(path)).ifPresent(split -> splits.put(path, split));
    }
    return splits;
  }
}
