package org.estafette.format.data;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
 * {@code data.kind = "text"}: text in files, or {@link ChatData chats}. A small corpus with byte
 * tokens stays in memory; everything else goes through {@link TokenCache}.
 *
 * <p>New runs on plain text take {@code data.rules} 6. Those on chats take the oldest rules that
 * read them alike, so that earlier releases can join: usually 3, but 4 to follow Transformers where
 * it takes another tokenizer class than the files name, and 5 for CSV with a title or padding.
 */
@AutoService(DatasetProvider.class)
public final class TextProvider implements DatasetProvider {
  /** A corpus with byte tokens stays in memory up to this size. */
  private static final long IN_MEMORY = 1 << 26;

  /**
   * The rules of new runs. Increase the number when the same data yields different tokens: a run
   * keeps the rules that it began with, and they are part of the key of its cached tokens.
   */
  private static final int NEWEST_RULES = 6;

  /** From these rules on, {@link SampledText} divides a text, and a pass takes each token once. */
  static final int SAMPLING_RULES = 6;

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
  private static final Option<Optional<Long>> MAX_BYTES =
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
  private static final Option<String> FIELD =
      Option.text(
          "field",
          "text",
          "The text field of JSON and of tables; \"\" reads JSON and CSV as plain text.");
  private static final Option<String> TOKENIZER =
      Option.text(
              "tokenizer",
              "",
              "A tokenizer.json, or the folder or name of a model that has one; without it each"
                  + " byte is a token.")
          .in(Scope.FILE);
  private static final Option<String> CACHE =
      Option.text(
              "cache",
              "",
              "Folder for tokenized text; \"\": `tokens` in run.folder, within files.cache-size.")
          .in(Scope.MACHINE);
  private static final Option<Integer> RULES =
      Option.integer(
          "rules",
          NEWEST_RULES,
          Range.within(1, NEWEST_RULES),
          "Version of the rules for reading, splitting, tokenizing and ordering; a run keeps its"
              + " own. Chats take the oldest that read them alike, from 3 on.");

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(
        "text",
        "Text files, a folder or a zip of them, JSON, CSV, Parquet, Arrow, chats, token files of"
            + " nanoGPT and llm.c; without data.path the JDK's Java sources.",
        VALIDATION,
        MAX_BYTES,
        ENCODING,
        FIELD,
        TOKENIZER,
        CACHE,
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
      Optional<ChatData> chats = chats(request);
      if (chats.isPresent()) {
        try (ChatData data = chats.get()) {
          return data.dataset();
        }
      }
      List<Path> paths = locations(request, notices(request));
      Path path = paths.getFirst();
      String folder = request.get(TOKENIZER);
      Tokenizer tokenizer = tokenizer(folder, request.get(RULES));
      Path heldOut = validationLocation(request, paths, notices(request));
      if (request.get(RULES) == 1) {
        return inMemory(request, path, request.get(MAX_BYTES).orElse(IN_MEMORY));
      }
      for (Path one : paths) {
        TokenSplits tokens = tokenFiles(request, one, heldOut, use(request, heldOut));
        if (areRead(tokens, request, one)) {
          if (paths.size() > 1) {
            throw new UnreadableDataException(
                one.toString(),
                "token files cannot be one of several --data, because they are read in place"
                    + " (expected them alone); put them into one folder");
          }
          return dataset(request, tokenizer, mapped(request, one, tokens, heldOut, tokenizer));
        }
        if (!tokens.all().isEmpty()) {
          notices(request)
              .accept(
                  Notice.plain(
                      "skipped "
                          + tokens.all()
                          + ": set data.tokenizer to the tokenizer that produced them"));
        }
        if (readsAllTokens(request)) {
          SkippedData.check(one, folderOptions(request, false), notices(request));
        }
      }
      if (readsAllTokens(request) && heldOut != null) {
        SkippedData.check(heldOut, folderOptions(request, true), notices(request));
      }
      Optional<TokenCorpus> column = tokenColumn(request, paths, heldOut, tokenizer);
      if (column.isPresent()) {
        return dataset(request, tokenizer, column.get());
      }
      try (TextSources texts = texts(request, paths, heldOut)) {
        long byteLimit = byteLimit(request);
        boolean small =
            folder.isEmpty()
                && texts.isPlain()
                && Math.min(byteLimit, texts.main().textSize()) <= IN_MEMORY;
        if (small && !samples(request)) {
          return inMemory(request, path, Math.min(byteLimit, IN_MEMORY));
        }
        texts.notices().forEach(notices(request));
        limit(request, texts);
        return dataset(
            request,
            tokenizer,
            small ? bytes(request, texts) : tokenized(request, texts, heldOut, tokenizer));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** See {@link ChatData#open}. */
  static Optional<ChatData> chats(DatasetRequest request) throws IOException {
    if (!request.text("path", "").isEmpty() && byNames(request)) {
      List<Notice> fetched = new ArrayList<>();
      List<Path> paths = locations(request, fetched::add);
      Path heldOut = validationLocation(request, paths, fetched::add);
      boolean tokens = false;
      for (Path path : paths) {
        tokens |= areRead(tokenFiles(request, path, heldOut, use(request, heldOut)), request, path);
      }
      if (!tokens) {
        TextSources texts = texts(request, paths, heldOut);
        try {
          if (!namesTokenColumn(request, texts) && holdChats(texts, request)) {
            fetched.forEach(notices(request));
            Tokenizer tokenizer = tokenizer(request.get(TOKENIZER), request.get(RULES));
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

  /** Whether the token files at a path are the data. Those of a folder need their tokenizer. */
  private static boolean areRead(TokenSplits tokens, DatasetRequest request, Path path) {
    return !tokens.all().isEmpty()
        && (readsAllTokens(request)
            || !request.get(TOKENIZER).isEmpty()
            || tokens.all().equals(List.of(path)));
  }

  /** Whether tokens are read in all their forms, and not only as nanoGPT and llm.c write them. */
  private static boolean readsAllTokens(DatasetRequest request) {
    return request.get(RULES) >= 6;
  }

  /** Whether data.field names a column of tokens, which is then read even beside chats. */
  private static boolean namesTokenColumn(DatasetRequest request, TextSources texts)
      throws UnreadableDataException {
    return readsAllTokens(request)
        && !request.get(FIELD).equals(FIELD.defaultValue())
        && TokenColumn.field(texts, request.get(FIELD), false).isPresent();
  }

  /** The tokens of records that hold tokens in place of text. */
  private static Optional<TokenCorpus> tokenColumn(
      DatasetRequest request, List<Path> paths, @Nullable Path heldOut, Tokenizer tokenizer)
      throws IOException {
    if (!readsAllTokens(request)) {
      return Optional.empty();
    }
    try (TextSources texts = texts(request, paths, heldOut)) {
      String given = request.get(FIELD);
      Optional<String> field = TokenColumn.field(texts, given, given.equals(FIELD.defaultValue()));
      if (field.isEmpty()) {
        return Optional.empty();
      }
      Cache bounding = request.get(CACHE).isEmpty() ? UserCache.get() : null;
      return Optional.of(
          new TokenColumn(texts, field.get(), selection(request, tokenizer))
              .read(
                  new TokenCache(cache(request), bounding, notices(request)), request.progress()));
    }
  }

  private static TokenSelection.Options selection(DatasetRequest request, Tokenizer tokenizer) {
    return new TokenSelection.Options(
        tokenizer, validation(request), byteLimit(request), notices(request));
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
    TokenSplits tokens = tokenFiles(request, folder, validation ? null : heldOut, use);
    if (readsAllTokens(request) && !tokens.all().isEmpty()) {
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
    return areRead(tokenFiles(request, folder, validation ? null : heldOut, use), request, folder)
        ? List.of()
        : DataFiles.unread(folder, folderOptions(request, validation), use);
  }

  /** The data and the validation data leave each other out, if one lies within the other. */
  private static TextFiles.Options folderOptions(DatasetRequest request, boolean validation) {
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
    if (!byNames(request) || (samples(request) && request.get(MAX_BYTES).isPresent())) {
      return rules;
    }
    List<Path> paths = locations(request, _ -> {});
    Path heldOut = validationLocation(request, paths, _ -> {});
    for (Path path : paths) {
      if (areRead(tokenFiles(request, path, heldOut, use(request, heldOut)), request, path)) {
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
      if (samples(request) && !holdChats(texts, request)) {
        return rules;
      }
      for (TextSources.Part part : texts.parts(0)) {
        if (part.corpus().hasCsvLayout(wanted)) {
          return CSV_RULES;
        }
      }
    }
    return !samples(request) ? rules : builtIn ? CHAT_RULES : FAMILY_RULES;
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
    if (readsAllTokens(request)) {
      List<Path> tokens = tokenFiles(request, path, null, use).all();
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
  private static boolean byNames(DatasetRequest request) {
    return request.get(RULES) >= 3;
  }

  private static boolean samples(DatasetRequest request) {
    return request.get(RULES) >= SAMPLING_RULES;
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

  private static TokenSplits tokenFiles(
      DatasetRequest request, Path path, @Nullable Path excluded, SplitUse use) throws IOException {
    if (readsAllTokens(request)) {
      boolean validation = excluded == null && use == SplitUse.MEASURING;
      Set<Path> others = folderOptions(request, validation).excluded();
      return TokenLayout.at(path, others, use, !request.get(TOKENIZER).isEmpty());
    }
    return byNames(request) ? TokenSplits.at(path, excluded, use) : TokenSplits.byFormerRules(path);
  }

  private static TokenCorpus mapped(
      DatasetRequest request,
      Path path,
      TokenSplits files,
      @Nullable Path heldOut,
      Tokenizer tokenizer)
      throws IOException {
    TokenSplits all = files;
    if (heldOut != null) {
      TokenSplits others = tokenFiles(request, heldOut, null, SplitUse.MEASURING);
      if (others.all().isEmpty()) {
        throw new UnreadableDataException(
            heldOut.toString(), "it is no token file (expected one, as for training)");
      }
      all = files.validatedOn(heldOut, others);
    }
    all.notices().forEach(notices(request));
    if (readsAllTokens(request)) {
      List<Path> given = heldOut == null ? List.of(path) : List.of(path, heldOut);
      return TokenShards.read(all, given, selection(request, tokenizer));
    }
    return TokenFiles.read(all, tokenizer, validation(request), byNames(request));
  }

  private static TextSources texts(DatasetRequest request, List<Path> paths, @Nullable Path heldOut)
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
        rules < CSV_RULES ? CsvForm.Rules.LITERAL : newest);
  }

  private static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }

  /** Run output may be inside the data folder, as with {@code --data .}, but is not data. */
  private static Set<Path> outputFolders(DatasetRequest request) {
    return Stream.of(Path.of(request.folder()), cache(request))
        .map(TextProvider::absolute)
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
        .orElse(isDemonstration(request) ? DataFiles.JDK_DEFAULT_BYTES : Long.MAX_VALUE);
  }

  private static boolean isDemonstration(DatasetRequest request) {
    return request.text("path", "").isEmpty() && request.get(MAX_BYTES).isEmpty();
  }

  private static double validation(DatasetRequest request) {
    return request.measuring() ? 1 : share(request);
  }

  static double share(DatasetRequest request) {
    return Objects.requireNonNullElse(SHARE.read(request.get(VALIDATION)), SHARE.defaultValue());
  }

  private static void limit(DatasetRequest request, TextSources texts) {
    if (samples(request)) {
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
    return samples(request)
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
    // A folder that the user names is the user's to clean, and that of fetched text goes with it.
    Cache bounding = request.get(CACHE).isEmpty() ? UserCache.get() : null;
    String data = request.text("path", "");
    return new TokenCache(cache(request), bounding, notices(request))
        .get(
            TokenCache.key(content),
            data.isEmpty() ? "the JDK's sources" : absolute(texts.main().path()).toString(),
            into -> {
              TokenBlocks blocks = samples(request) ? TokenBlocks.growing() : TokenBlocks.former();
              try (TokenFolder tokens = new TokenFolder(into, tokenizer.vocabulary(), blocks)) {
                TokenTrace trace =
                    samples(request)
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

  private static Dataset dataset(DatasetRequest request, Tokenizer tokenizer, TokenCorpus corpus) {
    return request.measuring()
        ? TokenDataset.forValidation(corpus, tokenizer, request.sequenceLength())
        : samples(request)
            ? TokenDataset.inPasses(corpus, tokenizer, options(request))
            : byNames(request)
                ? TokenDataset.balanced(corpus, tokenizer, options(request))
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
      corpus.notices().forEach(notices(request));
    }
    return request.measuring()
        ? TextDataset.forValidation(corpus.corpus(), request.sequenceLength())
        : byNames(request)
            ? TextDataset.balanced(corpus.corpus(), options(request))
            : TextDataset.of(corpus.corpus(), options(request));
  }

  private static TextOptions options(DatasetRequest request) {
    return new TextOptions(
        request.sequenceLength(),
        request.shards(),
        request.partition(),
        TextSplit.AUTO,
        share(request),
        request.seed());
  }

  private static Consumer<Notice> notices(DatasetRequest request) {
    return Notices.asLines(request.notices());
  }
}
