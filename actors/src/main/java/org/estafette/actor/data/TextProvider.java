package org.estafette.actor.data;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.actor.tokenizer.TokenizerFolder;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.TextDataset;
import org.estafette.algorithm.data.TextOptions;
import org.estafette.algorithm.data.TextSplit;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.algorithm.data.TokenDataset;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.Tokenizer;

/**
 * {@code data.kind = "text"}: text in files. A small corpus with byte tokens stays in memory;
 * everything else goes through {@link TokenCache}.
 */
@AutoService(DatasetProvider.class)
public final class TextProvider implements DatasetProvider {
  /** A corpus with byte tokens stays in memory up to this size. */
  private static final long IN_MEMORY = 1 << 26;

  /** Bytes of the JDK's sources that are read by default. */
  private static final long JDK_DEFAULT_BYTES = 1 << 25;

  /**
   * The rules of new runs. Increase the number when the same data yields different tokens: a run
   * keeps the rules that it began with, and they are part of the key of its cached tokens.
   */
  private static final int NEWEST_RULES = 3;

  private static final Option<Double> VALIDATION =
      Option.number("validation", 0.1, Range.between(0, 1), "Share for validation.");
  private static final Option<Optional<Long>> MAX_BYTES =
      Option.bytes(
              "max-bytes",
              "64MiB",
              "Limit on text read, chosen by hash; without data.path 32MiB. [bytes]")
          .or("all");
  private static final Option<String> ENCODING =
      Option.text(
          "encoding",
          TextDecoder.AUTO,
          "Encoding of non-Unicode files, such as windows-1252; \"auto\" detects it.");
  private static final Option<String> FIELD =
      Option.text("field", "text", "The text field of JSON lines and Parquet files.");
  private static final Option<String> TOKENIZER =
      Option.text(
          "tokenizer",
          "",
          "A tokenizer.json, or the folder of a model that has one; without it each byte is a"
              + " token.");
  private static final Option<String> CACHE =
      Option.text("cache", "", "Folder for tokenized text; \"\": `tokens` in run.folder.");
  private static final Option<Integer> RULES =
      Option.integer(
          "rules",
          NEWEST_RULES,
          Range.within(1, NEWEST_RULES),
          "Version of the rules for reading, splitting and tokenizing; a run keeps its own.");

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(
        "text",
        "Text files, a folder or a zip of them, JSON lines, Parquet, token files of nanoGPT and"
            + " llm.c; without data.path the JDK's Java sources.",
        VALIDATION,
        MAX_BYTES,
        ENCODING,
        FIELD,
        TOKENIZER,
        CACHE,
        RULES);
  }

  @Override
  public Dataset open(DatasetRequest request) {
    try {
      String named = request.text("path", "");
      Path path = named.isEmpty() ? CorpusReader.jdkSources() : Path.of(named);
      String folder = request.get(TOKENIZER);
      Tokenizer tokenizer = tokenizer(folder, request.get(RULES));
      if (request.get(RULES) == 1) {
        return inMemory(request, path, request.get(MAX_BYTES).orElse(IN_MEMORY));
      }
      List<Path> tokens = TokenFiles.at(path);
      if (!tokens.isEmpty() && (!folder.isEmpty() || tokens.equals(List.of(path)))) {
        return dataset(request, tokenizer, TokenFiles.read(tokens, tokenizer, validation(request)));
      }
      if (!tokens.isEmpty()) {
        request
            .notices()
            .accept(
                "skipped " + tokens + ": set data.tokenizer to the tokenizer that produced them");
      }
      try (CorpusStream corpus = corpus(request, path)) {
        long byteLimit = byteLimit(request);
        if (folder.isEmpty()
            && corpus.isPlain()
            && Math.min(byteLimit, corpus.textSize()) <= IN_MEMORY) {
          return inMemory(request, path, Math.min(byteLimit, IN_MEMORY));
        }
        corpus.limit(byteLimit);
        if (request.get(RULES) < 3) {
          corpus.rewrite();
        }
        return dataset(request, tokenizer, tokenized(request, corpus, tokenizer));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Tokenizer tokenizer(String path, int rules) {
    if (path.isEmpty()) {
      return new ByteTokenizer();
    }
    try {
      return rules < 3
          ? TokenizerFolder.openAsFormerly(Path.of(path))
          : TokenizerFolder.open(Path.of(path));
    } catch (IOException e) {
      throw new IllegalArgumentException("data.tokenizer: " + e.getMessage(), e);
    }
  }

  private static CorpusStream corpus(DatasetRequest request, Path path)
      throws UnreadableDataException {
    return CorpusStream.open(
        path, request.get(FIELD), request.get(ENCODING), outputFolders(request));
  }

  /** Run output may be inside the data folder, as with {@code --data .}, but is not data. */
  private static Set<Path> outputFolders(DatasetRequest request) {
    return Stream.of(Path.of(request.folder()), cache(request))
        .map(folder -> folder.toAbsolutePath().normalize())
        .collect(Collectors.toSet());
  }

  private static Path cache(DatasetRequest request) {
    return request.get(CACHE).isEmpty()
        ? Path.of(request.folder()).resolve("tokens")
        : Path.of(request.get(CACHE));
  }

  /** Without a data path, reads only part of the JDK's sources so that training starts at once. */
  private static long byteLimit(DatasetRequest request) {
    return request
        .get(MAX_BYTES)
        .orElse(isDemonstration(request) ? JDK_DEFAULT_BYTES : Long.MAX_VALUE);
  }

  private static boolean isDemonstration(DatasetRequest request) {
    return request.text("path", "").isEmpty() && request.get(MAX_BYTES).isEmpty();
  }

  private static double validation(DatasetRequest request) {
    return request.measuring() ? 1 : request.get(VALIDATION);
  }

  private static TokenCorpus tokenized(
      DatasetRequest request, CorpusStream corpus, Tokenizer tokenizer) throws IOException {
    List<byte[]> content = new ArrayList<>();
    String settings =
        String.join(
            "\n",
            String.valueOf(request.get(RULES)),
            request.get(FIELD),
            request.get(ENCODING),
            String.valueOf(validation(request)),
            corpus.identity());
    content.add(settings.getBytes(StandardCharsets.UTF_8));
    for (Map.Entry<String, byte[]> file : new TreeMap<>(tokenizer.files()).entrySet()) {
      content.add(file.getKey().getBytes(StandardCharsets.UTF_8));
      content.add(file.getValue());
    }
    return new TokenCache(cache(request), request.notices())
        .get(
            TokenCache.key(content),
            into -> {
              try (TokenFolder tokens = new TokenFolder(into, tokenizer.vocabulary())) {
                DocumentEncoder encoder = new DocumentEncoder(tokenizer, request.get(RULES) < 3);
                CorpusTokenizer.run(
                    corpus, encoder, validation(request), request.progress(), tokens);
                corpus.notices().forEach(request.notices());
                checkUnchanged(request, corpus);
                tokens.finish();
              }
            });
  }

  /** Fails if the data changed while it was read: the cache entry would not match its key. */
  private static void checkUnchanged(DatasetRequest request, CorpusStream read) throws IOException {
    try (CorpusStream now = corpus(request, read.path())) {
      now.limit(byteLimit(request));
      if (!now.identity().equals(read.identity())) {
        throw new UnreadableDataException(
            read.path().toString(), "it changed while being read; try again when it is complete");
      }
    }
  }

  private static Dataset dataset(DatasetRequest request, Tokenizer tokenizer, TokenCorpus corpus) {
    return request.measuring()
        ? TokenDataset.forValidation(corpus, tokenizer, request.sequenceLength())
        : TokenDataset.of(corpus, tokenizer, options(request));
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
      corpus.notices().forEach(request.notices());
    }
    return request.measuring()
        ? TextDataset.forValidation(corpus.corpus(), request.sequenceLength())
        : TextDataset.of(corpus.corpus(), options(request));
  }

  private static TextOptions options(DatasetRequest request) {
    return new TextOptions(
        request.sequenceLength(),
        request.shards(),
        request.partition(),
        TextSplit.AUTO,
        request.get(VALIDATION),
        request.seed());
  }
}
