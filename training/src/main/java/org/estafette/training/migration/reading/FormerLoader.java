package org.estafette.training.migration.reading;

import static org.estafette.format.data.corpus.TextRequest.MAX_BYTES;
import static org.estafette.format.data.corpus.TextRequest.TOKENIZER;
import static org.estafette.format.data.corpus.TextRequest.byteLimit;
import static org.estafette.format.data.corpus.TextRequest.notices;
import static org.estafette.format.data.corpus.TextRequest.options;
import static org.estafette.format.data.corpus.TextRequest.share;
import static org.estafette.format.data.corpus.TextRequest.texts;
import static org.estafette.format.data.corpus.TextRequest.tokenizer;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.estafette.algorithm.data.Corpus;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.TextDataset;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.algorithm.data.TokenDataset;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.Reading;
import org.estafette.format.data.CorpusLoader;
import org.estafette.format.data.corpus.TextSources;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.data.text.DocumentEncoder;
import org.estafette.format.data.text.PlainText;
import org.estafette.format.data.token.TokenBlocks;
import org.estafette.format.data.token.TokenSplits;
import org.jspecify.annotations.Nullable;

/**
 * Loads the text and the token files of runs with {@code data.rules} 1 to 5. It must never give
 * other tokens, since such a run would then train on what it has held out.
 */
@AutoService(CorpusLoader.class)
public final class FormerLoader implements CorpusLoader {
  /** A text with byte tokens stays in memory up to this size. */
  private static final long IN_MEMORY = 1 << 26;

  private static final int BLOCK_TOKENS = 4096;

  @Override
  public TokenSplits tokens(
      DatasetRequest request, Path path, @Nullable Path excluded, SplitUse use) throws IOException {
    // The token files of a folder need their tokenizer.
    boolean text =
        Reading.RAW_BYTES.isIn(request)
            || (Files.isDirectory(path) && request.get(TOKENIZER).isEmpty());
    return text ? TokenSplits.NONE : find(request, path, excluded, use);
  }

  private static TokenSplits find(
      DatasetRequest request, Path path, @Nullable Path excluded, SplitUse use) throws IOException {
    return isFromRules3(request)
        ? FormerTokenFiles.bySplits(path, excluded, use)
        : FormerTokenFiles.byVal(path);
  }

  @Override
  public Dataset readTokens(
      DatasetRequest request, Path path, TokenSplits files, @Nullable Path heldOut)
      throws IOException {
    TokenSplits all =
        heldOut == null
            ? files
            : files.validatedOn(heldOut, find(request, heldOut, null, SplitUse.MEASURING));
    all.notices().forEach(notices(request));
    Tokenizer tokenizer = tokenizer(request);
    return dataset(
        request,
        tokenizer,
        FormerTokenFiles.read(all, tokenizer, share(request), isFromRules3(request)));
  }

  @Override
  public Dataset readText(DatasetRequest request, List<Path> paths, @Nullable Path heldOut)
      throws IOException {
    if (Reading.RAW_BYTES.isIn(request)) {
      if (paths.size() > 1 || heldOut != null) {
        throw new IllegalArgumentException(
            "a run of release 0.1.0 has several paths of data (expected one, and a share in"
                + " data.validation); start a new run from its checkpoint with --model");
      }
      return inMemory(request, paths.getFirst(), request.get(MAX_BYTES).orElse(IN_MEMORY));
    }
    try (TextSources texts = texts(request, paths, heldOut)) {
      if (request.get(TOKENIZER).isEmpty()
          && texts.isPlain()
          && Math.min(byteLimit(request), texts.main().textSize()) <= IN_MEMORY) {
        return inMemory(request, paths.getFirst(), Math.min(byteLimit(request), IN_MEMORY));
      }
      texts.notices().forEach(notices(request));
      boolean literal = Reading.LITERAL_TOKENIZER.isIn(request);
      if (literal) {
        texts.parts(0).forEach(part -> part.corpus().rewrite());
      }
      Tokenizer tokenizer = tokenizer(request);
      PlainText.Source source =
          into ->
              FormerTextSplit.tokenize(
                  request, texts, new DocumentEncoder(tokenizer, literal), into);
      TokenBlocks blocks = TokenBlocks.of(BLOCK_TOKENS);
      return dataset(
          request, tokenizer, PlainText.cached(request, texts, heldOut, tokenizer, blocks, source));
    }
  }

  private static Dataset inMemory(DatasetRequest request, Path path, long limit)
      throws IOException {
    Corpus corpus = FormerDocuments.read(request, path, limit);
    return isFromRules3(request)
        ? TextDataset.balanced(corpus, options(request))
        : TextDataset.of(corpus, options(request));
  }

  @Override
  public Dataset dataset(DatasetRequest request, Tokenizer tokenizer, TokenCorpus corpus) {
    return isFromRules3(request)
        ? TokenDataset.balanced(corpus, tokenizer, options(request))
        : TokenDataset.of(corpus, tokenizer, options(request));
  }

  private static boolean isFromRules3(DatasetRequest request) {
    return !Reading.UNSORTED_FILES.isIn(request);
  }
}
