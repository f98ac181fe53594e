package org.estafette.format.data.text;

import static org.estafette.format.data.corpus.TextRequest.ENCODING;
import static org.estafette.format.data.corpus.TextRequest.FIELD;
import static org.estafette.format.data.corpus.TextRequest.MAX_BYTES;
import static org.estafette.format.data.corpus.TextRequest.RULES;
import static org.estafette.format.data.corpus.TextRequest.TOKENIZER;
import static org.estafette.format.data.corpus.TextRequest.absolute;
import static org.estafette.format.data.corpus.TextRequest.byNames;
import static org.estafette.format.data.corpus.TextRequest.byteLimit;
import static org.estafette.format.data.corpus.TextRequest.dataset;
import static org.estafette.format.data.corpus.TextRequest.hasCorpusRules;
import static org.estafette.format.data.corpus.TextRequest.isDemonstration;
import static org.estafette.format.data.corpus.TextRequest.notices;
import static org.estafette.format.data.corpus.TextRequest.options;
import static org.estafette.format.data.corpus.TextRequest.outputFolders;
import static org.estafette.format.data.corpus.TextRequest.texts;
import static org.estafette.format.data.corpus.TextRequest.validation;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.TextDataset;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.data.corpus.CorpusReader;
import org.estafette.format.data.corpus.CorpusStream;
import org.estafette.format.data.corpus.LoadedCorpus;
import org.estafette.format.data.corpus.TextSources;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.token.TokenBlocks;
import org.estafette.format.data.token.TokenCache;
import org.estafette.format.data.token.TokenFolder;
import org.estafette.format.data.token.TokenSink;
import org.estafette.format.data.token.TokenTrace;
import org.jspecify.annotations.Nullable;

/**
 * Turns the plain text of a request into tokens. A small text with byte tokens stays in memory, and
 * everything else goes through {@link TokenCache}.
 */
public final class PlainText {
  /** A text with byte tokens stays in memory up to this size. */
  private static final long IN_MEMORY = 1 << 26;

  private PlainText() {}

  /**
   * @param heldOut the path of the validation data; null if there is none
   */
  public static Dataset read(
      DatasetRequest request, TextSources texts, @Nullable Path heldOut, Tokenizer tokenizer)
      throws IOException {
    boolean plainBytes = request.get(TOKENIZER).isEmpty() && texts.isPlain();
    long byteLimit = byteLimit(request);
    if (!hasCorpusRules(request)
        && plainBytes
        && Math.min(byteLimit, texts.main().textSize()) <= IN_MEMORY) {
      return inMemory(request, texts.main().path(), Math.min(byteLimit, IN_MEMORY));
    }
    texts.notices().forEach(notices(request));
    limit(request, texts);
    // A sample of a large text is cached too, since drawing it takes reading all of the text.
    boolean small = plainBytes && texts.main().textSize() <= IN_MEMORY;
    return dataset(
        request,
        tokenizer,
        small ? bytes(request, texts) : tokenized(request, texts, heldOut, tokenizer));
  }

  /** Reads by {@code data.rules} 1. */
  public static Dataset readAsFirstRelease(DatasetRequest request, Path path) throws IOException {
    return inMemory(request, path, request.get(MAX_BYTES).orElse(IN_MEMORY));
  }

  private static void limit(DatasetRequest request, TextSources texts) {
    if (hasCorpusRules(request)) {
      texts.sample(byteLimit(request));
    } else {
      texts.limit(byteLimit(request));
    }
    if (request.get(RULES) < 3) {
      texts.parts(1).forEach(part -> part.corpus().rewrite());
    }
  }

  /** A fingerprint of the files, by which their cached tokens are found. */
  private static String identity(DatasetRequest request, TextSources texts) throws IOException {
    return hasCorpusRules(request)
        ? texts.identity() + "\n" + byteLimit(request) + "\n" + texts.versions()
        : texts.identity();
  }

  private static TokenCorpus bytes(DatasetRequest request, TextSources texts) throws IOException {
    ByteTokens tokens = new ByteTokens();
    return tokens.corpus(sample(request, texts, new ByteTokenizer(), tokens));
  }

  private static TokenTrace sample(
      DatasetRequest request, TextSources texts, Tokenizer tokenizer, TokenSink into)
      throws IOException {
    return SampledText.tokenize(
        texts,
        validation(request),
        byteLimit(request),
        tokenizer,
        request.progress(),
        isDemonstration(request) ? _ -> {} : notices(request),
        into);
  }

  private static TokenCorpus tokenized(
      DatasetRequest request, TextSources texts, @Nullable Path heldOut, Tokenizer tokenizer)
      throws IOException {
    List<byte[]> content = new ArrayList<>();
    String identity = identity(request, texts);
    String settings =
        String.join(
            "\n",
            String.valueOf(request.get(RULES)),
            request.get(FIELD),
            request.get(ENCODING),
            String.valueOf(validation(request)),
            identity);
    content.add(settings.getBytes(StandardCharsets.UTF_8));
    for (Map.Entry<String, byte[]> file : new TreeMap<>(tokenizer.files()).entrySet()) {
      content.add(file.getKey().getBytes(StandardCharsets.UTF_8));
      content.add(file.getValue());
    }
    String data = request.text("path", "");
    return TokenCache.of(request)
        .get(
            TokenCache.key(content),
            data.isEmpty() ? "the JDK's sources" : absolute(texts.main().path()).toString(),
            into -> {
              TokenBlocks blocks =
                  hasCorpusRules(request) ? TokenBlocks.growing() : TokenBlocks.former();
              try (TokenFolder tokens = new TokenFolder(into, tokenizer.vocabulary(), blocks)) {
                TokenTrace trace =
                    hasCorpusRules(request)
                        ? sample(request, texts, tokenizer, tokens)
                        : FormerTextSplit.tokenize(
                            texts,
                            validation(request),
                            new DocumentEncoder(tokenizer, request.get(RULES) < 3),
                            request.progress(),
                            notices(request),
                            tokens);
                checkUnchanged(request, texts, heldOut, identity);
                tokens.finish(trace);
              }
            });
  }

  /** Fails if the data changed while it was read: the cache entry would not match its key. */
  private static void checkUnchanged(
      DatasetRequest request, TextSources read, @Nullable Path heldOut, String identity)
      throws IOException {
    List<Path> paths = read.mains().stream().map(CorpusStream::path).toList();
    try (TextSources now = texts(request, paths, heldOut)) {
      limit(request, now);
      if (!identity(request, now).equals(identity)) {
        throw new UnreadableDataException(
            paths.stream().map(Path::toString).collect(Collectors.joining(" or ")),
            "it changed while being read; try again when it is complete");
      }
    }
  }

  private static Dataset inMemory(DatasetRequest request, Path path, long maxBytes)
      throws UnreadableDataException {
    CorpusReader reader =
        request.get(RULES) == 1
            ? CorpusReader.ofFirstRelease(maxBytes, request.progress())
            : request.get(RULES) == 2
                ? CorpusReader.composing(
                    maxBytes, request.get(ENCODING), request.progress(), outputFolders(request))
                : new CorpusReader(
                    maxBytes, request.get(ENCODING), request.progress(), outputFolders(request));
    LoadedCorpus corpus = reader.read(path);
    if (!isDemonstration(request)) {
      corpus.notices().forEach(notices(request));
    }
    return request.measuring()
        ? TextDataset.forValidation(corpus.corpus(), request.sequenceLength())
        : byNames(request)
            ? TextDataset.balanced(corpus.corpus(), options(request))
            : TextDataset.of(corpus.corpus(), options(request));
  }
}
