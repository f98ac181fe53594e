package org.estafette.format.data.token;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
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
import org.estafette.notice.Texts;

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

  /** Padding is sought at so many places of a file. */
  private static final int PLACES = 32;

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
          Texts.format(
              "it has %s token files (expected at most %s, because all are mapped at once): join"
                  + " them into larger files",
              paths.size(), MAX_FILES));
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
    for (TokenFile file : files) {
      checkCounted(file, options);
    }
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
    return all;
  }

  /** Every token counts in the loss, so the files must hold none that should not. */
  private static void checkCounted(TokenFile file, TokenSelection.Options options)
      throws UnreadableDataException {
    Path mask = DatatroveFile.lossMask(file.path());
    if (Files.exists(mask)) {
      options.refuse(
          file.path(),
          "it has the loss mask "
              + DataPaths.fileName(mask)
              + " (expected none, because every token counts in the loss): to learn only answers,"
              + " give the data as chats; to learn all tokens, remove the .loss files");
    }
    if (isPadded(file, options.tokenizer())) {
      options.refuse(
          file.path(),
          "its tokens are padded (expected no padding, because every token counts in the loss):"
              + " tokenize without padding, or save the columns input_ids and attention_mask as a"
              + " data set");
    }
  }

  /** Whether there is padding at more than a tenth of some places. */
  private static boolean isPadded(TokenFile file, Tokenizer tokenizer) {
    int padded = 0;
    for (int place = 0; place < PLACES && file.count() >= PLACES * Padding.LENGTH; place++) {
      long from = CounterRandom.below(0, place, file.count() - Padding.LENGTH);
      padded += Padding.beginsAt(from, at -> (int) file.get(at), tokenizer) ? 1 : 0;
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
