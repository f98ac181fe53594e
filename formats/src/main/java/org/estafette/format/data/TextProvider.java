package org.estafette.format.data;

import static org.estafette.format.data.corpus.TextRequest.CACHE;
import static org.estafette.format.data.corpus.TextRequest.CHAT_TEMPLATE;
import static org.estafette.format.data.corpus.TextRequest.CSV_RULES;
import static org.estafette.format.data.corpus.TextRequest.ENCODING;
import static org.estafette.format.data.corpus.TextRequest.FIELD;
import static org.estafette.format.data.corpus.TextRequest.MAX_BYTES;
import static org.estafette.format.data.corpus.TextRequest.POSITION;
import static org.estafette.format.data.corpus.TextRequest.RULES;
import static org.estafette.format.data.corpus.TextRequest.STREAM;
import static org.estafette.format.data.corpus.TextRequest.TOKENIZER;
import static org.estafette.format.data.corpus.TextRequest.VALIDATION;
import static org.estafette.format.data.corpus.TextRequest.WEIGHTS;
import static org.estafette.format.data.corpus.TextRequest.absolute;
import static org.estafette.format.data.corpus.TextRequest.byNames;
import static org.estafette.format.data.corpus.TextRequest.byteLimit;
import static org.estafette.format.data.corpus.TextRequest.dataset;
import static org.estafette.format.data.corpus.TextRequest.fileOptions;
import static org.estafette.format.data.corpus.TextRequest.folderOptions;
import static org.estafette.format.data.corpus.TextRequest.hasCorpusRules;
import static org.estafette.format.data.corpus.TextRequest.isStreamed;
import static org.estafette.format.data.corpus.TextRequest.notices;
import static org.estafette.format.data.corpus.TextRequest.share;
import static org.estafette.format.data.corpus.TextRequest.texts;
import static org.estafette.format.data.corpus.TextRequest.tokenizer;
import static org.estafette.format.data.corpus.TextRequest.use;
import static org.estafette.format.data.corpus.TextRequest.validationLocation;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.chat.FieldNames;
import org.estafette.format.data.chat.ChatData;
import org.estafette.format.data.corpus.CorpusReader;
import org.estafette.format.data.corpus.CorpusStream;
import org.estafette.format.data.corpus.SkippedData;
import org.estafette.format.data.corpus.TextFiles;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.corpus.TextSources;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.data.folder.DocumentCandidate;
import org.estafette.format.data.folder.FolderScanner;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.data.folder.ZipScanner;
import org.estafette.format.data.hub.HubData;
import org.estafette.format.data.stream.StreamedCorpus;
import org.estafette.format.data.text.PlainText;
import org.estafette.format.data.token.StoredTokens;
import org.estafette.format.data.token.TokenLayout;
import org.estafette.format.data.token.TokenSplits;
import org.estafette.notice.Notice;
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
  /** The oldest rules that a new run on chats can take. */
  private static final int CHAT_RULES = 3;

  /** These add the tokenizer classes of the families that are not built in. */
  private static final int FAMILY_RULES = 4;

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
        CHAT_TEMPLATE,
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
      Path heldOut = fetchValidation(request, paths, notices(request));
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

  /**
   * Opens the chats of a request.
   *
   * @return empty if the data is something else than chats
   */
  public static Optional<ChatData> chats(DatasetRequest request) throws IOException {
    if (isStreamed(request)) {
      return Optional.empty();
    }
    if (!request.text("path", "").isEmpty() && byNames(request)) {
      List<Notice> fetched = new ArrayList<>();
      List<Path> paths = locations(request, fetched::add);
      Path heldOut = fetchValidation(request, paths, fetched::add);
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
    if (!request.get(ChatData.FIELDS).isEmpty() || !request.get(CHAT_TEMPLATE).isEmpty()) {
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
    List<String> given = TextRequest.paths(request.text("path", ""));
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
      return DocumentCandidate.names(FolderScanner.of(folder, false, Set.of()).candidates());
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

  /** See {@link DataFiles#rulesFor}. */
  static int rulesFor(DatasetRequest request, boolean builtIn) throws IOException {
    int rules = request.get(RULES);
    if (!byNames(request)
        || isStreamed(request)
        || (hasCorpusRules(request) && request.get(MAX_BYTES).isPresent())) {
      return rules;
    }
    List<Path> paths = locations(request, _ -> {});
    Path heldOut = fetchValidation(request, paths, _ -> {});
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
    for (String given : TextRequest.paths(request.text("path", ""))) {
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
      return DocumentCandidate.names(files.main().files()).stream()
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

  /** The path in data.validation, fetched if it is a name, and checked against the data's. */
  private static @Nullable Path fetchValidation(
      DatasetRequest request, List<Path> data, Consumer<Notice> notices) throws IOException {
    if (validationLocation(request) == null) {
      return null;
    }
    Path path = HubData.folder(request.get(VALIDATION), SplitUse.MEASURING, notices);
    String expected =
        !Files.exists(path)
            ? "a share such as 0.1, or a file or folder that exists"
            : data.stream().map(TextRequest::absolute).anyMatch(absolute(path)::equals)
                ? "other data than data.path"
                : request.get(RULES) == 1 ? "a share, because data.rules = 1" : null;
    if (expected != null) {
      throw new IllegalArgumentException(
          "data.validation = " + request.get(VALIDATION) + " (expected " + expected + ")");
    }
    return path;
  }
}
