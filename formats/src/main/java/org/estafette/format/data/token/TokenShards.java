package org.estafette.format.data.token;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.data.corpus.DataPaths;
import org.estafette.format.data.file.TokenFileNames;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.SplitFiles;
import org.estafette.format.data.token.TokenSelection.Origin;
import org.estafette.notice.Notice;

/**
 * Reads token files in place as one corpus.
 *
 * <p>Without validation files, the held-out share comes in stretches from all parts of the tokens,
 * as whole documents where these are short. {@code data.max-bytes} chooses in the same way, and
 * counts the bytes of text that the tokens stand for. A large file is checked against the
 * vocabulary again only when it changes.
 */
final class TokenShards {
  /** Each file is mapped, and Linux allows a process 65,530 mappings. */
  private static final int MAX_FILES = 30_000;

  /** Padding is sought at so many places of a file, as so many equal tokens. */
  private static final int PLACES = 32;

  private static final int REPEATS = 16;

  private TokenShards() {}

  /**
   * Maps, splits and checks the files.
   *
   * @param given the paths of the data and of the validation data, as the user has named them
   */
  static TokenCorpus read(TokenSplits splits, List<Path> given, TokenSelection.Options options)
      throws IOException {
    Tokenizer tokenizer = options.tokenizer();
    List<Path> paths = splits.all();
    if (paths.size() > MAX_FILES) {
      throw new UnreadableDataException(
          given.getFirst().toString(),
          "it has "
              + paths.size()
              + " token files (expected at most "
              + MAX_FILES
              + ", because all are mapped at once): join them into larger files");
    }
    List<TokenFile> files = new ArrayList<>();
    List<Origin> origins = new ArrayList<>();
    for (Path path : paths) {
      files.add(TokenFile.open(path, tokenizer.vocabulary()));
      origins.addAll(files.getLast().origins());
      // A node that fetches a single file gets nothing beside it, and must list the same pieces.
      for (Path companion : given.contains(path) ? List.<Path>of() : TokenFile.companions(path)) {
        origins.add(new Origin(companion.toString(), 0, Files.size(companion), 0));
      }
    }
    if (tokenizer instanceof ByteTokenizer && !mayHoldBytes(given.getFirst())) {
      throw new UnreadableDataException(
          given.getFirst().toString(),
          "it holds tokens"
              + (given.contains(paths.getFirst()) ? "" : ", in " + names(paths))
              + " (expected text, because there is no tokenizer): give the tokenizer that"
              + " produced them with --tokenizer, or name only the text with --data");
    }
    int training = splits.training().size();
    requireTokens(files.subList(0, training));
    requireTokens(files.subList(training, files.size()));
    TokenSelection selection =
        TokenSelection.of(
            TokenArray.concat(files.stream().map(TokenFile::tokens).toList()),
            files.stream().limit(training).mapToLong(TokenFile::count).sum(),
            options);
    TokenCheck.run(files, selection, options.notices());
    cautions(files, tokenizer).forEach(options.notices());
    return selection.corpus(origins);
  }

  /** One file of nanoGPT may hold bytes or characters as its tokens. */
  private static boolean mayHoldBytes(Path data) {
    return Files.isRegularFile(data)
        && data.toString().endsWith(".bin")
        && !TokenFileNames.hasIndex(data);
  }

  private static void requireTokens(List<TokenFile> files) throws UnreadableDataException {
    if (!files.isEmpty() && files.stream().allMatch(file -> file.count() == 0)) {
      throw new UnreadableDataException(
          files.getFirst().path().toString(), "it is empty (expected tokens): write it again");
    }
  }

  private static List<Notice> cautions(List<TokenFile> files, Tokenizer tokenizer) {
    List<Notice> all = new ArrayList<>();
    int end = tokenizer.end().orElse(-1);
    caution(
        files,
        file -> tokenizer instanceof ByteTokenizer,
        "the tokens of %s are taken for bytes; if a tokenizer produced them, give it with"
            + " --tokenizer",
        all);
    caution(
        files,
        file -> file.count() > 0 && file.type().width() == 2 && tokenizer.vocabulary() > 1 << 16,
        "the tokens of %s have 2 bytes, which is too few for this tokenizer's vocabulary; if"
            + " another one produced them, give that with --tokenizer",
        all);
    caution(
        files,
        file ->
            end >= 0
                && file.count() > 0
                && file.get(file.count() - 1) != end
                && TokenFileNames.hasIndex(file.path()),
        "the documents of %s lack the tokenizer's end token, so the model does not learn to stop;"
            + " Megatron writes it with --append-eod",
        all);
    caution(
        files,
        file -> Files.exists(DatatroveFile.lossMask(file.path())),
        "the loss masks (.loss) of %s are not used: every token counts in the loss",
        all);
    caution(
        files,
        TokenShards::looksPadded,
        "the tokens of %s seem to be padded, and the padding is trained on; tokenize without"
            + " padding, or save the columns input_ids and attention_mask as a data set",
        all);
    return all;
  }

  /** Whether one token is repeated many times at more than a tenth of some places. */
  private static boolean looksPadded(TokenFile file) {
    int padded = 0;
    for (int place = 0; place < PLACES && file.count() >= PLACES * REPEATS; place++) {
      long from = CounterRandom.below(0, place, file.count() - REPEATS);
      padded +=
          LongStream.range(from, from + REPEATS).map(file::get).distinct().count() == 1 ? 1 : 0;
    }
    return 10 * padded > PLACES;
  }

  private static void caution(
      List<TokenFile> files, Predicate<TokenFile> applies, String text, List<Notice> into) {
    List<Path> some = files.stream().filter(applies).map(TokenFile::path).toList();
    if (!some.isEmpty()) {
      into.add(Notice.caution(text.replace("%s", names(some))));
    }
  }

  private static String names(List<Path> files) {
    return SplitFiles.listed(files.stream().map(DataPaths::fileName).toList());
  }
}
