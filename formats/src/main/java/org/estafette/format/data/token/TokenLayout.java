package org.estafette.format.data.token;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.format.data.corpus.DataPaths;
import org.estafette.format.data.corpus.SkippedData;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.TokenFileNames;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DocumentCandidate;
import org.estafette.format.data.folder.FolderScanner;
import org.estafette.format.data.folder.Split;
import org.estafette.format.data.folder.SplitFiles;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.notice.Notice;

/**
 * Decides whether a path holds token files, and what each is for. A folder does if they outweigh
 * its text, or if it has a {@code train.bin}, which nanoGPT writes beside the text that it was made
 * from.
 */
public final class TokenLayout {

  /** What Transformers saves under the same extension. */
  private static final Pattern MODEL =
      Pattern.compile("(.*/)?(training_args|(pytorch|adapter)_model[^/]*)\\.bin");

  /** Arrays that describe tokens, such as the indices that Megatron caches and OLMo's masks. */
  private static final Pattern DESCRIPTIVE =
      Pattern.compile(
          "(.*[^a-z])?(idx|index|indices|(offsets|lengths|labels|masks?|(token_type|position|segment)_ids)([^a-z/][^/]*)?)\\.(npy|bin)"
              + "|(.*/)?tokenizer\\.bin");

  /** Names like train.bin in the folder itself, but not pretrained.bin or constraints.bin. */
  private static final Pattern TRAIN_BIN = Pattern.compile("[^/]*train(?!ed|t)[^/]*\\.bin");

  /** The text that tokens were made from has fewer bytes than this many times theirs. */
  private static final int TEXT_PER_TOKEN_BYTE = 10;

  /**
   * Token files that are left out get a caution if they have more than a tenth of the used bytes.
   */
  private static final int MUCH_LEFT_OUT = 10;

  private static final Pattern DIGITS = Pattern.compile("\\d+");

  private final Path folder;
  private final List<DocumentCandidate> all;
  private final List<DocumentCandidate> shards;

  private TokenLayout(Path folder, List<DocumentCandidate> all) {
    this.folder = folder;
    this.all = all;
    List<DocumentCandidate> named =
        all.stream()
            .filter(file ->
                TokenFileNames.isNamed(file.name()) && !MODEL.matcher(file.name()).matches())
            .filter(file -> !DataPaths.isZip(folder.resolve(file.name())))
            .toList();
    List<DocumentCandidate> plain =
        named.stream().filter(file -> !DESCRIPTIVE.matcher(lower(file)).matches()).toList();
    this.shards = plain.isEmpty() ? named : plain;
  }

  /**
   * Finds the token files; none if the path is to be read as text.
   *
   * @param excluded absolute paths of files and folders that are not listed
   * @param hasTokenizer whether the user has given one, without which text is preferred
   */
  static TokenSplits at(Path path, Set<Path> excluded, SplitUse use, boolean hasTokenizer)
      throws IOException {
    if (!Files.isDirectory(path)) {
      return path.toString().endsWith(".bin") || !TokenFileNames.isNamed(path.toString())
          ? TokenSplits.ofFile(path)
          : new TokenSplits(List.of(path), List.of(), List.of());
    }
    Set<Path> unlisted = new HashSet<>(excluded);
    excluded.forEach(file -> unlisted.addAll(TokenFile.companions(file)));
    FolderScanner scanner = FolderScanner.withoutRuns(path, unlisted);
    TokenLayout layout = new TokenLayout(path, scanner.candidates());
    return layout.holdsTokens(hasTokenizer)
        ? layout.splits(use, scanner.notices())
        : TokenSplits.NONE;
  }

  /** The names below a folder of its token files, and of those that are read with them. */
  public static List<String> names(Path folder, List<Path> files) {
    return files.stream()
        .flatMap(file -> Stream.concat(Stream.of(file), TokenFile.companions(file).stream()))
        .map(file -> folder.relativize(file).toString().replace(File.separatorChar, '/'))
        .toList();
  }

  private boolean holdsTokens(boolean hasTokenizer) {
    if (shards.isEmpty()) {
      return false;
    }
    if (hasTokenizer && shards.stream().anyMatch(TokenLayout::isTrainBin)) {
      return true;
    }
    Set<String> own = Set.copyOf(names(folder, paths(DocumentCandidate.names(shards))));
    List<DocumentCandidate> others = all.stream().filter(f -> !own.contains(f.name())).toList();
    return SkippedData.hasLessText(others, size(shards, _ -> true));
  }

  private static boolean isTrainBin(DocumentCandidate file) {
    return TRAIN_BIN.matcher(lower(file)).matches() && is(Split.TRAINING, file);
  }

  private TokenSplits splits(SplitUse use, List<Notice> ofScan) throws UnreadableDataException {
    Map<String, Split> found = assign();
    Set<String> companions = new HashSet<>(names(folder, paths(List.copyOf(found.keySet()))));
    companions.removeAll(found.keySet());
    List<DocumentCandidate> listed =
        all.stream().filter(file -> !companions.contains(file.name())).toList();
    SplitFiles splits = SplitFiles.of(inOrder(listed), found).usedFor(use);
    List<Notice> notices = new ArrayList<>(ofScan);
    notices.addAll(splits.notices());
    if (use != SplitUse.MEASURING) {
      List<DocumentCandidate> left =
          listed.stream().filter(f -> !found.containsKey(f.name())).toList();
      checkLeftOut(splits, left, notices);
    }
    return new TokenSplits(paths(splits.training()), paths(splits.validation()), notices);
  }

  /** The split of each file that has one, by the manual's table of names. */
  private Map<String, Split> assign() {
    boolean namesTraining = shards.stream().anyMatch(file -> is(Split.TRAINING, file));
    // If all token files have one split, such as val, the user has chosen them for training.
    boolean single =
        shards.stream().map(TokenLayout::split).distinct().count() == 1
            && all.stream().noneMatch(file -> is(Split.TRAINING, file));
    Map<Split, List<DocumentCandidate>> groups = new HashMap<>();
    for (DocumentCandidate file : shards) {
      Optional<Split> split = single ? Optional.empty() : split(file);
      if (split.isPresent() || !namesTraining) {
        groups.computeIfAbsent(split.orElse(Split.TRAINING), _ -> new ArrayList<>()).add(file);
      }
    }
    Map<String, Split> splits = new HashMap<>();
    groups.forEach(
        (split, files) -> ofMainFormat(files).forEach(file -> splits.put(file.name(), split)));
    return splits;
  }

  /** A tool writes one format, so files of another are taken for a copy, and named as left out. */
  private static List<DocumentCandidate> ofMainFormat(List<DocumentCandidate> files) {
    return Collections.max(
        files.stream()
            .collect(
                Collectors.groupingBy(
                    file -> DataFile.extension(file.name()), TreeMap::new, Collectors.toList()))
            .values(),
        Comparator.comparingLong(some -> size(some, _ -> true)));
  }

  private void checkLeftOut(SplitFiles splits, List<DocumentCandidate> left, List<Notice> notices)
      throws UnreadableDataException {
    Set<String> training = Set.copyOf(splits.training());
    long trained = size(shards, file -> training.contains(file.name()));
    boolean named = shards.stream().anyMatch(file -> is(Split.TRAINING, file));
    // Beside train.bin may lie the archive that it was made from, but no other training data.
    SkippedData.refuseIfLarger(
        folder,
        left.stream()
            .filter(
                file -> !TokenFileNames.isNamed(file.name()) && !file.name().endsWith(".ds.loss"))
            .filter(file -> is(Split.TRAINING, file) || (!named && split(file).isEmpty()))
            .toList(),
        trained,
        StandardCharsets.UTF_8);
    if (training.isEmpty()) {
      throw new UnreadableDataException(
          folder.toString(),
          "it has only token files for validation and tests, such as "
              + shards.getFirst().name()
              + " (expected some for training); to train on one file, name it");
    }
    if (!SkippedData.hasLessText(left, TEXT_PER_TOKEN_BYTE * trained + 1)) {
      notices.add(
          Notice.caution(
              SplitFiles.listed(splits.training())
                  + " is trained on, though the text beside it is much larger; to train on the"
                  + " text, name it with --data"));
    }
    List<DocumentCandidate> unused = left.stream().filter(this::mayHoldTokens).toList();
    if (MUCH_LEFT_OUT * size(unused, _ -> true) > trained) {
      notices.add(
          Notice.caution(
              "many tokens are left out, such as those of "
                  + unused.getFirst().name()
                  + "; to train on them, name them like "
                  + splits.training().getFirst()));
    }
  }

  /** A name such as stock_index.bin may only seem to be that of a description. */
  private boolean mayHoldTokens(DocumentCandidate file) {
    return TokenFileNames.isNamed(file.name())
        && !MODEL.matcher(file.name()).matches()
        && (!DESCRIPTIVE.matcher(lower(file)).matches() || lower(file).endsWith("_index.bin"));
  }

  private static boolean is(Split split, DocumentCandidate file) {
    return split(file).equals(Optional.of(split));
  }

  private static Optional<Split> split(DocumentCandidate file) {
    int slash = file.name().lastIndexOf('/') + 1;
    return Split.in(file.name().substring(0, slash))
        .or(() -> TokenSplits.split(file.name().substring(slash)));
  }

  /** Sorts names with their numbers by value, so that shard_2 comes before shard_10. */
  private static List<String> inOrder(List<DocumentCandidate> files) {
    Map<String, String> sorted = new TreeMap<>();
    for (DocumentCandidate file : files) {
      String padded =
          DIGITS
              .matcher(file.composed().name())
              .replaceAll(n -> "0".repeat(Math.max(0, 20 - n.group().length())) + n.group());
      sorted.put(padded + "\0" + file.name(), file.name());
    }
    return List.copyOf(sorted.values());
  }

  private List<Path> paths(List<String> names) {
    return names.stream().map(folder::resolve).toList();
  }

  private static long size(List<DocumentCandidate> files, Predicate<DocumentCandidate> which) {
    return files.stream().filter(which).mapToLong(DocumentCandidate::size).sum();
  }

  private static String lower(DocumentCandidate file) {
    return file.name().toLowerCase(Locale.ROOT);
  }
}
