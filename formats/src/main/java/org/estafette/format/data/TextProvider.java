package org.estafette.format.data;

import static org.estafette.format.data.corpus.TextRequest.CACHE;
import static org.estafette.format.data.corpus.TextRequest.CHAT_TEMPLATE;
import static org.estafette.format.data.corpus.TextRequest.ENCODING;
import static org.estafette.format.data.corpus.TextRequest.FIELD;
import static org.estafette.format.data.corpus.TextRequest.MAX_BYTES;
import static org.estafette.format.data.corpus.TextRequest.POSITION;
import static org.estafette.format.data.corpus.TextRequest.STREAM;
import static org.estafette.format.data.corpus.TextRequest.TOKENIZER;
import static org.estafette.format.data.corpus.TextRequest.VALIDATION;
import static org.estafette.format.data.corpus.TextRequest.WEIGHTS;
import static org.estafette.format.data.corpus.TextRequest.absolute;
import static org.estafette.format.data.corpus.TextRequest.byteLimit;
import static org.estafette.format.data.corpus.TextRequest.fileOptions;
import static org.estafette.format.data.corpus.TextRequest.folderOptions;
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
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.Reading;
import org.estafette.format.data.chat.ChatData;
import org.estafette.format.data.corpus.CorpusStream;
import org.estafette.format.data.corpus.DataPaths;
import org.estafette.format.data.corpus.SkippedData;
import org.estafette.format.data.corpus.TextFiles;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.corpus.TextSources;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.data.folder.DocumentCandidate;
import org.estafette.format.data.folder.FolderScanner;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.data.hub.HubData;
import org.estafette.format.data.stream.StreamedCorpus;
import org.estafette.format.data.token.StoredTokens;
import org.estafette.format.data.token.TokenLayout;
import org.estafette.format.data.token.TokenSplits;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/**
 * {@code data.kind = "text"}: text in files, which is {@link
 * org.estafette.format.data.text.PlainText}, {@link StoredTokens} or {@link ChatData chats}.
 */
@AutoService(DatasetProvider.class)
public final class TextProvider implements FileProvider {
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
        TextRequest.TOKENIZER_FOR,
        CACHE,
        STREAM,
        WEIGHTS,
        POSITION,
        Reading.KEY,
        ChatData.FOUND,
        ChatData.FIELDS,
        CHAT_TEMPLATE,
        ChatData.DATE,
        ChatData.SKIP_BAD,
        ChatData.PROBLEMS);
  }

  @Override
  public Dataset open(DatasetRequest request) {
    try {
      if (isStreamed(request)) {
        return StreamedCorpus.open(request);
      }
      if (SampleFile.isNamedBy(request)) {
        return SampleFile.read(request);
      }
      Optional<ChatData> chats = chats(request);
      if (chats.isPresent()) {
        try (ChatData data = chats.get()) {
          return data.dataset();
        }
      }
      List<Path> paths = locations(request, notices(request));
      Path heldOut = fetchValidation(request, paths, notices(request));
      // Data that is only measured has no split to keep.
      CorpusLoader loader = request.measuring() ? new SamplingLoader() : CorpusLoader.of(request);
      for (Path one : paths) {
        TokenSplits tokens = loader.tokens(request, one, heldOut, use(request, heldOut));
        if (!tokens.all().isEmpty()) {
          if (paths.size() > 1) {
            throw new UnreadableDataException(
                one.toString(),
                "token files cannot be one of several --data, because they are read in place"
                    + " (expected them alone); put them into one folder");
          }
          return loader.readTokens(request, one, tokens, heldOut);
        }
      }
      return loader.readText(request, paths, heldOut);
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
    if (isStreamed(request) || SampleFile.isNamedBy(request)) {
      return Optional.empty();
    }
    if (!request.text("path", "").isEmpty() && !Reading.UNSORTED_FILES.isIn(request)) {
      List<Notice> fetched = new ArrayList<>();
      List<Path> paths = locations(request, fetched::add);
      Path heldOut = fetchValidation(request, paths, fetched::add);
      boolean tokens = false;
      for (Path path : paths) {
        tokens |= !tokens(request, path, heldOut, use(request, heldOut)).isEmpty();
      }
      if (!tokens) {
        TextSources texts = texts(request, paths, heldOut);
        try {
          boolean usual = !Reading.WHOLE_DOCUMENTS.isIn(request);
          if (!(usual && StoredTokens.isNamedColumn(request, texts)) && holdChats(texts, request)) {
            if (usual) {
              checkSkipped(request, paths, heldOut, _ -> {});
            }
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
      String text = "data.fields and data.chat-template have no effect: the data is read as text";
      notices(request).accept(Notice.note(text));
    }
    return Optional.empty();
  }

  private static List<Path> tokens(
      DatasetRequest request, Path path, @Nullable Path excluded, SplitUse use) throws IOException {
    return CorpusLoader.of(request).tokens(request, path, excluded, use).all();
  }

  static void checkSkipped(
      DatasetRequest request, List<Path> paths, @Nullable Path heldOut, Consumer<Notice> notices)
      throws UnreadableDataException {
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
    List<Path> paths = new ArrayList<>();
    for (String one : TextRequest.paths(request.text("path", ""))) {
      paths.add(
          one.isEmpty()
              ? DataPaths.jdkSources()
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
    if (Reading.RAW_BYTES.isIn(request)) {
      return DocumentCandidate.names(FolderScanner.of(folder, false, Set.of()).candidates());
    }
    Path heldOut = validationLocation(request);
    SplitUse use = validation ? SplitUse.MEASURING : use(request, heldOut);
    List<Path> tokens = tokens(request, folder, validation ? null : heldOut, use);
    return tokens.isEmpty()
        ? DataFiles.used(folder, folderOptions(request, validation), use)
        : TokenLayout.names(folder, tokens);
  }

  @Override
  public List<String> files(DatasetRequest request, Path folder) throws IOException {
    return files(request, folder, false);
  }

  static List<String> unread(DatasetRequest request, Path folder, boolean validation)
      throws IOException {
    Path heldOut = validationLocation(request);
    SplitUse use = validation ? SplitUse.MEASURING : use(request, heldOut);
    return tokens(request, folder, validation ? null : heldOut, use).isEmpty()
        ? DataFiles.unread(folder, folderOptions(request, validation), use)
        : List.of();
  }

  static boolean hasHeldOutFiles(DatasetRequest request) throws IOException {
    boolean all = !Reading.UNSORTED_FILES.isIn(request);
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
    List<Path> tokens = tokens(request, path, null, use);
    if (!tokens.isEmpty()) {
      return tokens.stream().map(Path::toString).toList();
    }
    try (TextFiles files = TextFiles.open(path, fileOptions(request), use)) {
      // The same split of the Hub is in another folder for each use.
      boolean hub = DataSetName.of(given) != null;
      return DocumentCandidate.names(files.main().files()).stream()
          .map(name -> hub ? name.substring(name.indexOf('/') + 1) : name)
          .toList();
    }
  }

  @Override
  public boolean usesWholeFiles(DatasetRequest request, Path path) throws IOException {
    Path heldOut = validationLocation(request);
    return byteLimit(request) == Long.MAX_VALUE
        && !tokens(request, path, heldOut, use(request, heldOut)).isEmpty();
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
                : null;
    if (expected != null) {
      throw new IllegalArgumentException(
          "data.validation = " + request.get(VALIDATION) + " (expected " + expected + ")");
    }
    return path;
  }
}
