package org.estafette.format.data;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.TextOptions;
import org.estafette.algorithm.data.TextSplit;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.algorithm.data.TokenDataset;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.cache.Cache;
import org.estafette.cache.UserCache;
import org.estafette.format.chat.FieldNames;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.jspecify.annotations.Nullable;

/**
 * {@code data.kind = "text"}: text in files, which is {@link PlainText}, {@link StoredTokens} or
 * {@link ChatData chats}.
 *
 * <p>New runs on plain text take {@code data.rules} 6. Those on chats take the oldest rules that
 * read them alike, so that earlier releases can join: usually 3, but 4 to follow Transformers where
 * it takes another tokenizer class than the files name, and 5 for CSV with a title or padding.
 */
@AutoService(DatasetProvider.class)
public final class TextProvider implements DatasetProvider {
  /**
   * The rules of new runs. Increase the number when the same data yields different tokens: a run
   * keeps the rules that it began with, and they are part of the key of its cached tokens.
   */
  private static final int NEWEST_RULES = 6;

  /**
   * From these rules on, the held-out share and the limit come from all parts of the data, tokens
   * are read in all their forms, and a pass takes each token once.
   */
  static final int CORPUS_RULES = 6;

  /** The oldest rules that a new run on chats can take. */
  private static final int CHAT_RULES = 3;

  /** These add the tokenizer classes of the families that are not built in. */
  private static final int FAMILY_RULES = 4;

  /** These add the {@link CsvForm layout of CSV files}. */
  private static final int CSV_RULES = 5;

  static final Option<Double> SHARE =
      Option.number(
          "validation",
          TextOptions.DEFAULT_VALIDATION_FRACTION,
          Range.between(0, 1),
          "Path of the validation data, or the share to hold out if there are no validation"
              + " files.");
  static final Option<String> VALIDATION = SHARE.orPath().in(Scope.FILE);
  static final Option<Optional<Long>> MAX_BYTES =
      Option.bytes(
              "max-bytes",
              "64MiB",
              "Limit on the text, chosen by hash from all of it; without data.path 32MiB. [bytes]")
          .or("all");
  static final Option<String> ENCODING =
      Option.text(
          "encoding",
          TextDecoder.AUTO,
          "Encoding of non-Unicode files, such as windows-1252; \"auto\" detects it.");
  static final Option<String> FIELD =
      Option.text(
          "field",
          "text",
          "The text field of JSON and of tables; \"\" reads JSON and CSV as plain text.");
  static final Option<String> TOKENIZER =
      Option.text(
              "tokenizer",
              "",
              "A tokenizer.json, or the folder or name of a model that has one; without it each"
                  + " byte is a token.")
          .in(Scope.FILE);
  static final Option<String> CACHE =
      Option.text(
              "cache",
              "",
              "Folder for tokenized text; \"\": `tokens` in run.folder, within files.cache-size.")
          .in(Scope.MACHINE);
  static final Option<String> STREAM =
      Option.choice(
          "stream",
          "auto",
          List.of("auto", "off", "on", "counted"),
          "Read the text in blocks while training (docs/pretraining.md). \"counted\": after one"
              + " pass that counts its tokens. \"auto\": if it is large.");
  static final Option<List<Double>> WEIGHTS =
      Option.numbers(
          "weights",
          Range.above(0),
          "The shares of the tokens that the paths give, in their order. Default: by their sizes.");
  static final Option<String> POSITION =
      Option.text(
          "position",
          "",
          "What a streamed run had used of each source when its mixture last changed; the run sets"
              + " it.");
  static final Option<Integer> RULES =
      Option.integer(
          "rules",
          NEWEST_RULES,
          Range.within(1, DataFiles.STREAMED_RULES),
          "Version of the rules for reading, splitting, tokenizing and ordering; a run keeps its"
              + " own. Chats take the oldest that read them alike, from 3 on, and streamed text"
              + " takes 8.");

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(
        "text",
        "Text files, a folder or a zip of them, JSON, CSV, Parquet, Arrow, chats, token files of"
            + " nanoGPT, llm.c, datatrove, Megatron and NumPy; without data.path the JDK's Java"
            + " sources.",
        VALIDATION,
        MAX_BYTES,
        ENCODING,
        FIELD,
        TOKENIZER,
        CACHE,
        STREAM,
        WEIGHTS,
        POSITION,
        RULES,
        ChatData.FIELDS,
        ChatData.TEMPLATE,
        ChatData.DATE,
        ChatData.RULES,
        ChatData.SKIP_BAD,
        ChatData.PROBLEMS);
  }

  @Override
  public Dataset open(DatasetRequest request) {
    try {
      if (isStreamed(request)) {
        return StreamedCorpus.open(request);
      }
      Optional<ChatData> chats = chats(request);
      if (chats.isPresent()) {
        try (ChatData data = chats.get()) {
          return data.dataset();
        }
      }
      List<Path> paths = locations(request, notices(request));
      Tokenizer tokenizer = tokenizer(request);
      Path heldOut = validationLocation(request, paths, notices(request));
      if (request.get(RULES) == 1) {
        return PlainText.readAsFirstRelease(request, paths.getFirst());
      }
      for (Path one : paths) {
        TokenSplits tokens = StoredTokens.find(request, one, heldOut, use(request, heldOut));
        if (StoredTokens.areRead(tokens, request, one)) {
          if (paths.size() > 1) {
            throw new UnreadableDataException(
                one.toString(),
                "token files cannot be one of several --data, because they are read in place"
                    + " (expected them alone); put them into one folder");
          }
          return dataset(
              request, tokenizer, StoredTokens.map(request, one, tokens, heldOut, tokenizer));
        }
        if (!tokens.all().isEmpty()) {
          notices(request)
              .accept(
                  Notice.plain(
                      "skipped "
                          + tokens.all()
                          + ": set data.tokenizer to the tokenizer that produced them"));
        }
      }
      checkSkipped(request, paths, heldOut, notices(request));
      Optional<TokenCorpus> column = StoredTokens.readColumn(request, paths, heldOut, tokenizer);
      if (column.isPresent()) {
        return dataset(request, tokenizer, column.get());
      }
      try (TextSources texts = texts(request, paths, heldOut)) {
        return PlainText.read(request, texts, heldOut, tokenizer);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Data that is only measured is read whole. A new run has resolved "auto". */
  static boolean isStreamed(DatasetRequest request) {
    return !request.measuring() && DataFiles.isStreamed(request.get(STREAM));
  }

  /** See {@link ChatData#open}. */
  static Optional<ChatData> chats(DatasetRequest request) throws IOException {
    if (isStreamed(request)) {
      return Optional.empty();
    }
    if (!request.text("path", "").isEmpty() && byNames(request)) {
      List<Notice> fetched = new ArrayList<>();
      List<Path> paths = locations(request, fetched::add);
      Path heldOut = validationLocation(request, paths, fetched::add);
      boolean tokens = false;
      for (Path path : paths) {
        tokens |=
            StoredTokens.areRead(
                StoredTokens.find(request, path, heldOut, use(request, heldOut)), request, path);
      }
      if (!tokens) {
        TextSources texts = texts(request, paths, heldOut);
        try {
          if (!StoredTokens.isNamedColumn(request, texts) && holdChats(texts, request)) {
            checkSkipped(request, paths, heldOut, _ -> {});
            fetched.forEach(notices(request));
            Tokenizer tokenizer = tokenizer(request);
            return Optional.of(
                new ChatData(request, texts, tokenizer, share(request), byteLimit(request)));
          }
        } catch (UnreadableDataException | RuntimeException e) {
          texts.close();
          throw e;
        }
        texts.close();
      }
    }
    if (!request.get(ChatData.FIELDS).isEmpty() || !request.get(ChatData.TEMPLATE).isEmpty()) {
      notices(request)
          .accept(
              Notice.note(
                  "data.fields and data.chat-template have no effect: the data is read as"
                      + " text"));
    }
    return Optional.empty();
  }

  private static void checkSkipped(
      DatasetRequest request, List<Path> paths, @Nullable Path heldOut, Consumer<Notice> notices)
      throws UnreadableDataException {
    if (!hasCorpusRules(request)) {
      return;
    }
    for (Path path : paths) {
      SkippedData.check(path, folderOptions(request, false), notices);
    }
    if (heldOut != null) {
      SkippedData.check(heldOut, folderOptions(request, true), notices);
    }
  }

  private static boolean holdChats(TextSources texts, DatasetRequest request)
      throws UnreadableDataException {
    List<CorpusStream> others = new ArrayList<>(texts.mains());
    List<CorpusStream> chats =
        others.stream().filter(one -> ChatData.isIn(one, request, request.get(FIELD))).toList();
    others.removeAll(chats);
    if (!chats.isEmpty() && !others.isEmpty()) {
      throw new UnreadableDataException(
          others.getFirst().path().toString(),
          "it holds no chats, unlike "
              + chats.getFirst().path()
              + " (expected chats in all --data, or text in all, as a run learns either answers"
              + " or whole texts); if its records are chats, name their fields with --fields");
    }
    return others.isEmpty();
  }

  /** Where the data is. Data sets on the Hub are fetched. */
  private static List<Path> locations(DatasetRequest request, Consumer<Notice> notices)
      throws IOException {
    List<String> given = DataFiles.paths(request.text("path", ""));
    if (!byNames(request) && (given.size() > 1 || DataSetName.of(given.getFirst()) != null)) {
      throw new IllegalArgumentException(
          "data.path = "
              + String.join(", ", given)
              + " (expected one file or folder that exists, because data.rules = "
              + request.get(RULES)
              + ")");
    }
    List<Path> paths = new ArrayList<>();
    for (String one : given) {
      paths.add(
          one.isEmpty()
              ? CorpusReader.jdkSources()
              : HubData.folder(one, use(request, validationLocation(request)), notices));
    }
    return paths;
  }

  /**
   * See {@link DataFiles}.
   *
   * @param validation whether the folder is data.validation, not data.path
   */
  static List<String> files(DatasetRequest request, Path folder, boolean validation)
      throws IOException {
    if (request.get(RULES) == 1) {
      return DataFiles.names(FolderScanner.of(folder, false, Set.of()).candidates());
    }
    Path heldOut = validationLocation(request);
    SplitUse use = validation ? SplitUse.MEASURING : use(request, heldOut);
    TokenSplits tokens = StoredTokens.find(request, folder, validation ? null : heldOut, use);
    if (hasCorpusRules(request) && !tokens.all().isEmpty()) {
      return TokenLayout.names(folder, tokens.all());
    }
    if (!tokens.all().isEmpty() && !request.get(TOKENIZER).isEmpty()) {
      return tokens.all().stream().map(CorpusReader::fileName).toList();
    }
    return DataFiles.used(folder, folderOptions(request, validation), use);
  }

  /** See {@link DataFiles#unread}. */
  static List<String> unread(DatasetRequest request, Path folder, boolean validation)
      throws IOException {
    Path heldOut = validationLocation(request);
    SplitUse use = validation ? SplitUse.MEASURING : use(request, heldOut);
    return StoredTokens.areRead(
            StoredTokens.find(request, folder, validation ? null : heldOut, use), request, folder)
        ? List.of()
        : DataFiles.unread(folder, folderOptions(request, validation), use);
  }

  /** The data and the validation data leave each other out, if one lies within the other. */
  static TextFiles.Options folderOptions(DatasetRequest request, boolean validation) {
    List<Path> others =
        validation
            ? DataFiles.paths(request.text("path", "")).stream()
                .filter(path -> !path.isEmpty())
                .map(TextProvider::local)
                .toList()
            : Stream.ofNullable(validationLocation(request)).toList();
    return TextSources.without(others, fileOptions(request));
  }

  /** See {@link DataFiles#rulesFor}. */
  static int rulesFor(DatasetRequest request, boolean builtIn) throws IOException {
    int rules = request.get(RULES);
    if (!byNames(request)
        || isStreamed(request)
        || (hasCorpusRules(request) && request.get(MAX_BYTES).isPresent())) {
      return rules;
    }
    List<Path> paths = locations(request, _ -> {});
    Path heldOut = validationLocation(request, paths, _ -> {});
    for (Path path : paths) {
      if (StoredTokens.areRead(
          StoredTokens.find(request, path, heldOut, use(request, heldOut)), request, path)) {
        return rules;
      }
    }
    Set<String> wanted =
        new FieldNames(
                request.get(ChatData.FIELDS), ChatData.NEWEST_RULES, request.get(ChatData.PROBLEMS))
            .wanted();
    wanted.add(request.get(FIELD));
    try (TextSources texts =
        TextSources.open(paths, heldOut, fileOptions(request, CSV_RULES), use(request, heldOut))) {
      if (hasCorpusRules(request)
          && (StoredTokens.isNamedColumn(request, texts) || !holdChats(texts, request))) {
        return rules;
      }
      // Earlier rules would not refuse such data.
      checkSkipped(request, paths, heldOut, _ -> {});
      for (TextSources.Part part : texts.parts(0)) {
        if (part.corpus().hasCsvLayout(wanted)) {
          return CSV_RULES;
        }
      }
    }
    return !hasCorpusRules(request) ? rules : builtIn ? CHAT_RULES : FAMILY_RULES;
  }

  /** See {@link DataFiles#hasHeldOutFiles}. */
  static boolean hasHeldOutFiles(DatasetRequest request) throws IOException {
    boolean all = byNames(request);
    for (String given : DataFiles.paths(request.text("path", ""))) {
      all =
          all
              && Collections.disjoint(
                  mainFiles(request, given, SplitUse.TRAINING),
                  mainFiles(request, given, SplitUse.MEASURING));
    }
    return all;
  }

  /** The names of the files that are trained on, or measured. */
  private static List<String> mainFiles(DatasetRequest request, String given, SplitUse use)
      throws IOException {
    Path path = HubData.folder(given, use, _ -> {});
    if (hasCorpusRules(request)) {
      List<Path> tokens = StoredTokens.find(request, path, null, use).all();
      if (!tokens.isEmpty()) {
        return tokens.stream().map(Path::toString).toList();
      }
    }
    try (TextFiles files = TextFiles.open(path, fileOptions(request), use)) {
      // The same split of the Hub is in another folder for each use.
      boolean hub = DataSetName.of(given) != null;
      return DataFiles.names(files.main().files()).stream()
          .map(name -> hub ? name.substring(name.indexOf('/') + 1) : name)
          .toList();
    }
  }

  /** The same for a zip; see {@link ZipExcerpt}. */
  static List<DocumentCandidate> entries(
      DatasetRequest request, ZipScanner zip, boolean validation) {
    SplitUse use = validation ? SplitUse.MEASURING : use(request, validationLocation(request));
    return DataFiles.used(zip.candidates(request.get(RULES) == 1), fileOptions(request), use, true);
  }

  static Tokenizer tokenizer(DatasetRequest request) {
    return tokenizer(request.get(TOKENIZER), request.get(RULES));
  }

  private static Tokenizer tokenizer(String path, int rules) {
    if (path.isEmpty()) {
      return new ByteTokenizer();
    }
    try {
      return rules < 3
          ? TokenizerFolder.openAsFormerly(Path.of(path))
          : rules == 3
              ? TokenizerFolder.openAsBuiltIn(Path.of(path))
              : TokenizerFolder.open(Path.of(path));
    } catch (IOException e) {
      throw new IllegalArgumentException("data.tokenizer: " + e.getMessage(), e);
    }
  }

  /** Whether files are recognised as {@code datasets} does it; earlier runs keep their data. */
  static boolean byNames(DatasetRequest request) {
    return request.get(RULES) >= 3;
  }

  /** See {@link #CORPUS_RULES}. */
  static boolean hasCorpusRules(DatasetRequest request) {
    return request.get(RULES) >= CORPUS_RULES;
  }

  /** The path in data.validation; null if it is a share, or if all data is for validation. */
  static @Nullable Path validationLocation(DatasetRequest request) {
    String given = request.get(VALIDATION);
    return request.measuring() || SHARE.read(given) != null ? null : local(given);
  }

  /** A path; for a name on the Hub, which is not looked up, one where nothing is. */
  private static Path local(String given) {
    DataSetName name = DataSetName.of(given);
    return name == null
        ? MegatronFile.resolve(Path.of(given))
        : Path.of(name.hub().repository() + "@");
  }

  /** The same, fetched if it is a name, and checked against the paths of the data. */
  private static @Nullable Path validationLocation(
      DatasetRequest request, List<Path> data, Consumer<Notice> notices) throws IOException {
    if (validationLocation(request) == null) {
      return null;
    }
    Path path = HubData.folder(request.get(VALIDATION), SplitUse.MEASURING, notices);
    String expected =
        !Files.exists(path)
            ? "a share such as 0.1, or a file or folder that exists"
            : data.stream().map(TextProvider::absolute).anyMatch(absolute(path)::equals)
                ? "other data than data.path"
                : request.get(RULES) == 1 ? "a share, because data.rules = 1" : null;
    if (expected != null) {
      throw new IllegalArgumentException(
          "data.validation = " + request.get(VALIDATION) + " (expected " + expected + ")");
    }
    return path;
  }

  /** What the splits of the data are needed for. */
  private static SplitUse use(DatasetRequest request, @Nullable Path heldOut) {
    if (request.measuring()) {
      return SplitUse.MEASURING;
    }
    return heldOut == null ? SplitUse.TRAINING_AND_VALIDATION : SplitUse.TRAINING;
  }

  static TextSources texts(DatasetRequest request, List<Path> paths, @Nullable Path heldOut)
      throws UnreadableDataException {
    return TextSources.open(paths, heldOut, fileOptions(request), use(request, heldOut));
  }

  private static TextFiles.Options fileOptions(DatasetRequest request) {
    return fileOptions(request, request.get(RULES));
  }

  private static TextFiles.Options fileOptions(DatasetRequest request, int rules) {
    boolean joined = request.get(ChatData.TEMPLATE).equals(ChatTokenizer.NO_TEMPLATE);
    CsvForm.Rules newest = joined ? CsvForm.Rules.BY_HEADER : CsvForm.Rules.BY_ROWS;
    return new TextFiles.Options(
        request.get(FIELD),
        request.get(ENCODING),
        outputFolders(request),
        byNames(request),
        rules < CSV_RULES ? CsvForm.Rules.LITERAL : newest,
        hasCorpusRules(request));
  }

  static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }

  /** Run output may be inside the data folder, as with {@code --data .}, but is not data. */
  static Set<Path> outputFolders(DatasetRequest request) {
    return Stream.of(Path.of(request.folder()), cache(request))
        .map(TextProvider::absolute)
        .collect(Collectors.toSet());
  }

  private static Path cache(DatasetRequest request) {
    return request.get(CACHE).isEmpty()
        ? Path.of(request.folder()).resolve("tokens")
        : Path.of(request.get(CACHE));
  }

  static TokenCache tokenCache(DatasetRequest request) {
    // A folder that the user names is the user's to clean, and that of fetched text goes with it.
    Cache bounding = request.get(CACHE).isEmpty() ? UserCache.get() : null;
    return new TokenCache(cache(request), bounding, notices(request));
  }

  /** Without a data path, reads only part of the JDK's sources so that training starts at once. */
  static long byteLimit(DatasetRequest request) {
    return request
        .get(MAX_BYTES)
        .orElse(isDemonstration(request) ? DataFiles.JDK_DEFAULT_BYTES : Long.MAX_VALUE);
  }

  static boolean isDemonstration(DatasetRequest request) {
    return request.text("path", "").isEmpty() && request.get(MAX_BYTES).isEmpty();
  }

  static double validation(DatasetRequest request) {
    return request.measuring() ? 1 : share(request);
  }

  static double share(DatasetRequest request) {
    return Objects.requireNonNullElse(SHARE.read(request.get(VALIDATION)), SHARE.defaultValue());
  }

  static Dataset dataset(DatasetRequest request, Tokenizer tokenizer, TokenCorpus corpus) {
    return request.measuring()
        ? TokenDataset.forValidation(corpus, tokenizer, request.sequenceLength())
        : hasCorpusRules(request)
            ? TokenDataset.inPasses(corpus, tokenizer, options(request))
            : byNames(request)
                ? TokenDataset.balanced(corpus, tokenizer, options(request))
                : TokenDataset.of(corpus, tokenizer, options(request));
  }

  static TextOptions options(DatasetRequest request) {
    return new TextOptions(
        request.sequenceLength(),
        request.shards(),
        request.partition(),
        TextSplit.AUTO,
        share(request),
        request.seed());
  }

  static Consumer<Notice> notices(DatasetRequest request) {
    return Notices.asLines(request.notices());
  }
}
