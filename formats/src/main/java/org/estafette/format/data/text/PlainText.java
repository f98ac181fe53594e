package org.estafette.format.data.text;

import static org.estafette.format.data.corpus.TextRequest.ENCODING;
import static org.estafette.format.data.corpus.TextRequest.FIELD;
import static org.estafette.format.data.corpus.TextRequest.TOKENIZER;
import static org.estafette.format.data.corpus.TextRequest.absolute;
import static org.estafette.format.data.corpus.TextRequest.byteLimit;
import static org.estafette.format.data.corpus.TextRequest.dataset;
import static org.estafette.format.data.corpus.TextRequest.isDemonstration;
import static org.estafette.format.data.corpus.TextRequest.notices;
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
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.Reading;
import org.estafette.format.data.corpus.CorpusStream;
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
  /** Begins the key of cached tokens. Change it when the same files give other tokens. */
  private static final String FORM = "tokens 1 ";

  /** A text with byte tokens stays in memory up to this size. */
  private static final long IN_MEMORY = 1 << 26;

  @FunctionalInterface
  public interface Source {
    TokenTrace tokenize(TokenSink into) throws IOException;
  }

  private PlainText() {}

  /**
   * @param heldOut the path of the validation data; null if there is none
   */
  public static Dataset read(
      DatasetRequest request, TextSources texts, @Nullable Path heldOut, Tokenizer tokenizer)
      throws IOException {
    texts.notices().forEach(notices(request));
    texts.sample(byteLimit(request));
    // A sample of a large text is cached too, since drawing it takes reading all of the text.
    boolean small =
        request.get(TOKENIZER).isEmpty() && texts.isPlain() && texts.main().textSize() <= IN_MEMORY;
    return dataset(
        request,
        tokenizer,
        small
            ? bytes(request, texts)
            : cached(
                request,
                texts,
                heldOut,
                tokenizer,
                TokenBlocks.growing(),
                into -> sample(request, texts, tokenizer, into)));
  }

  /** A fingerprint of the files, by which their cached tokens are found. */
  private static String identity(DatasetRequest request, TextSources texts) throws IOException {
    return texts.identity() + "\n" + byteLimit(request) + "\n" + texts.versions();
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

  /** The tokens of a text from the cache, which gets them from the source if it lacks them. */
  public static TokenCorpus cached(
      DatasetRequest request,
      TextSources texts,
      @Nullable Path heldOut,
      Tokenizer tokenizer,
      TokenBlocks blocks,
      Source source)
      throws IOException {
    List<byte[]> content = new ArrayList<>();
    String identity = identity(request, texts);
    String settings =
        String.join(
            "\n",
            FORM + request.get(Reading.KEY),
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
              try (TokenFolder tokens = new TokenFolder(into, tokenizer.vocabulary(), blocks)) {
                TokenTrace trace = source.tokenize(tokens);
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

      if (!identity(request, now).equals(identity)) {
        throw new UnreadableDataException(
            paths.stream().map(Path::toString).collect(Collectors.joining(" or ")),
            "it changed while being read; try again when it is complete");
      }
    }
  }
}
