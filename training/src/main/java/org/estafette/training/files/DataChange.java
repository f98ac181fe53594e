package org.estafette.training.files;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.format.chat.VisibleText;
import org.estafette.notice.Texts;
import org.estafette.training.files.DataManifest.Head;

/**
 * How data differs from that of a manifest.
 *
 * @param what a clause for the user, which names the files
 * @param pieces those that only one side has; empty if the same files give other tokens
 * @param training whether the training data differs
 * @param effect a sentence on what that means for the validation
 */
record DataChange(String what, List<DataPiece> pieces, boolean training, String effect) {
  private static final int NAMED = 5;
  private static final String INCOMPARABLE =
      "Validation losses from before and after cannot be compared.";
  private static final String MAY_BE_TRAINED_ON =
      "The held-out data is affected too, so the model may have been trained on it.";

  /** Empty if both describe the same data, whatever its files are called. */
  static Optional<DataChange> between(DataManifest before, DataManifest now) {
    Head was = before.head();
    Head is = now.head();
    boolean digests = !was.contentDigest().isEmpty() && !is.contentDigest().isEmpty();
    if (digests && was.contentDigest().equals(is.contentDigest())) {
      return Optional.empty();
    }
    List<DataPiece> had = before.pieces().stream().filter(DataPiece::mayHaveTokens).toList();
    List<DataPiece> has = now.pieces().stream().filter(DataPiece::mayHaveTokens).toList();
    List<DataPiece> gone = surplus(had, has, DataChange::content);
    List<DataPiece> added = surplus(has, had, DataChange::content);
    List<DataPiece> pieces = Stream.concat(gone.stream(), added.stream()).toList();
    boolean otherTotal = was.shards() == is.shards() && was.trainingTokens() != is.trainingTokens();
    boolean counted = was.validationTokens() != null && is.validationTokens() != null;
    List<DataPiece> recounted = counted ? surplus(has, had, DataChange::split) : List.of();
    if (pieces.isEmpty() && !digests && (counted ? recounted.isEmpty() : !otherTotal)) {
      return Optional.empty();
    }
    List<DataPiece> touched = Stream.concat(pieces.stream(), recounted.stream()).toList();
    boolean training =
        !was.trainingDigest().isEmpty() && !is.trainingDigest().isEmpty()
            ? !was.trainingDigest().equals(is.trainingDigest())
            : touched.isEmpty()
                || otherTotal
                || touched.stream().anyMatch(DataPiece::mayBeTrainedOn);
    boolean heldOut =
        !training || touched.isEmpty() || touched.stream().anyMatch(mayBeHeldOut(before, now));
    String what =
        pieces.isEmpty()
            ? (now.pieces().isEmpty() ? "the data's files or settings" : "the same files")
                + " now give other tokens or another split, as after a change of the tokenizer,"
                + " the template, the seed or the held-out share"
            : files(gone, added, before, now);
    String effect =
        !training ? INCOMPARABLE : heldOut ? MAY_BE_TRAINED_ON : "The held-out data is the same.";
    return Optional.of(new DataChange(what, pieces, training, effect));
  }

  /** Whether the files are as they were, so that only their reading can have changed. */
  boolean hasSameFiles(DataManifest before, DataManifest now) {
    String listing = now.head().listing();
    return !now.pieces().isEmpty()
        && (pieces.isEmpty() || (!listing.isEmpty() && listing.equals(before.head().listing())));
  }

  /** Names the files that give other tokens, or all if their numbers do not tell. */
  static String reread(DataManifest before, DataManifest now) {
    List<DataPiece> recounted = surplus(before.pieces(), now.pieces(), DataChange::split);
    Set<String> all = names(recounted.isEmpty() ? now.pieces() : recounted);
    return all.stream().limit(NAMED).map(VisibleText::of).collect(Collectors.joining(", "))
        + (all.size() > NAMED ? " and others" : "");
  }

  /**
   * For a streamed text that has other paths now; empty unless those that it has kept go on where
   * they were.
   */
  static Optional<DataChange> ofSources(List<String> had, List<String> has, StreamedText text) {
    if (had.equals(has)
        || IntStream.range(0, has.size())
            .anyMatch(i -> had.contains(has.get(i)) && !text.mixture().start().hasBegun(i))) {
      return Optional.empty();
    }
    String what =
        Stream.concat(
                IntStream.range(0, has.size())
                    .mapToObj(i ->
                        text.corpus().sources().get(i).name()
                            + (text.mixture().start().hasBegun(i)
                                ? " goes on where it was"
                                : " is new")),
                had.stream()
                    .filter(path -> !has.contains(path))
                    .map(path -> path + " is no longer read"))
            .map(VisibleText::of)
            .collect(Collectors.joining(", "));
    return Optional.of(new DataChange(what, List.of(), true, INCOMPARABLE));
  }

  /** For a folder without a manifest, whose settings have only the number of its tokens. */
  static DataChange ofSize(long before, long now) {
    return new DataChange(
        Texts.format("the training data has %,d tokens instead of %,d", now, before),
        List.of(),
        true,
        MAY_BE_TRAINED_ON);
  }

  private static Predicate<DataPiece> mayBeHeldOut(DataManifest before, DataManifest now) {
    boolean ownPath =
        Stream.of(before, now)
            .allMatch(side -> side.pieces().stream().anyMatch(DataPiece::ofValidationPath));
    return piece -> {
      Long tokens = piece.validationTokens();
      return tokens == null ? piece.ofValidationPath() || !ownPath : tokens > 0;
    };
  }

  private static Object content(DataPiece piece) {
    return List.of(piece.ofValidationPath(), piece.sha256());
  }

  private static Object split(DataPiece piece) {
    return List.of(content(piece), piece.trainingTokens() + " " + piece.validationTokens());
  }

  /** The pieces that are left when each of the others has taken an equal one away. */
  private static List<DataPiece> surplus(
      List<DataPiece> pieces, List<DataPiece> others, Function<DataPiece, Object> key) {
    // Among equal pieces, those with equal names go first, so that the right one is named.
    Function<DataPiece, Object> named = piece -> List.of(key.apply(piece), piece.name());
    return without(without(pieces, others, named), without(others, pieces, named), key);
  }

  private static List<DataPiece> without(
      List<DataPiece> pieces, List<DataPiece> others, Function<DataPiece, Object> key) {
    Map<Object, Integer> counts = new HashMap<>();
    others.forEach(piece -> counts.merge(key.apply(piece), 1, Integer::sum));
    List<DataPiece> left = new ArrayList<>();
    for (DataPiece piece : pieces) {
      if (counts.merge(key.apply(piece), -1, Integer::sum) < 0) {
        left.add(piece);
      }
    }
    return left;
  }

  private static String files(
      List<DataPiece> gone, List<DataPiece> added, DataManifest before, DataManifest now) {
    Set<String> had = names(before.pieces());
    Set<String> has = names(now.pieces());
    Set<String> all = names(added);
    all.addAll(names(gone));
    String named =
        all.stream()
            .limit(NAMED)
            .map(name ->
                VisibleText.of(name)
                    + (!had.contains(name)
                        ? " is new"
                        : has.contains(name) ? " has changed" : " is no longer read"))
            .collect(Collectors.joining(", "));
    return all.size() <= NAMED
        ? named
        : Texts.format("%s, and %,d more files differ", named, all.size() - NAMED);
  }

  private static Set<String> names(List<DataPiece> pieces) {
    return pieces.stream()
        .map(DataPiece::name)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** What the verdict says about it. */
  String finding(long tokens) {
    return Texts.format(
        "The %s data changed after %,d tokens: %s. %s",
        training ? "training" : "held-out", tokens, what, effect);
  }
}
