package org.estafette.format.data.corpus;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.TextOptions;
import org.estafette.algorithm.data.TextSplit;
import org.estafette.algorithm.data.TokenCorpus;
import org.estafette.algorithm.data.TokenDataset;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.Reading;
import org.estafette.format.data.file.CsvForm;
import org.estafette.format.data.file.TextDecoder;
import org.estafette.format.data.file.TokenFileNames;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.data.folder.FileOptions;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.format.tokenizer.PortableTokenizer;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.jspecify.annotations.Nullable;

/** The keys of {@code data.kind = "text"}, and what their values mean for all readers. */
public final class TextRequest {
  /** The limit on the JDK's sources, so that a run without data starts at once. */
  private static final long JDK_DEFAULT_BYTES = 1 << 25;

  /** Stands between several paths in the text of one option, as no path can contain it. */
  private static final String BETWEEN_PATHS = "\0";

  public static final Option<Double> SHARE =
      Option.number(
          "validation",
          TextOptions.DEFAULT_VALIDATION_FRACTION,
          Range.between(0, 1),
          "Path of the validation data, or the share to hold out if there are no validation"
              + " files.");
  public static final Option<String> VALIDATION = SHARE.orPath().in(Scope.FILE);
  public static final Option<Optional<Long>> MAX_BYTES =
      Option.bytes(
              "max-bytes",
              "64MiB",
              "Limit on the text, chosen by hash from all of it; without data.path 32MiB. [bytes]")
          .or("all");
  public static final Option<String> ENCODING =
      Option.text(
          "encoding",
          TextDecoder.AUTO,
          "Encoding of files without a byte-order mark, such as windows-1252; \"auto\": UTF-8.");
  public static final Option<String> FIELD =
      Option.text(
          "field",
          "text",
          "The text field of JSON and of tables; \"\" reads JSON and CSV as plain text.");
  public static final Option<String> TOKENIZER =
      Option.text(
              "tokenizer",
              "",
              "A tokenizer.json, or the folder or name of a model that has one; without it each"
                  + " byte is a token.")
          .in(Scope.FILE);
  public static final Option<String> TOKENIZER_FOR =
      Option.text(
          "tokenizer-for",
          "",
          "The model_type whose rules for splitting text overrule those of the tokenizer, as in"
              + " Transformers; the run sets it.");
  public static final Option<String> CACHE =
      Option.text(
              "cache",
              "",
              "Folder for tokenized text; \"\": `tokens` in run.folder, within files.cache-size.")
          .in(Scope.MACHINE);
  public static final Option<String> STREAM =
      Option.choice(
          "stream",
          "auto",
          List.of("auto", "off", "on", "counted"),
          "Read the text in blocks while training (docs/pretraining.md). \"counted\": after one"
              + " pass that counts its tokens. \"auto\": if it is large.");
  public static final Option<List<Double>> WEIGHTS =
      Option.numbers(
          "weights",
          Range.above(0),
          "The shares of the tokens that the paths give, in their order. Default: by their sizes.");
  public static final Option<String> POSITION =
      Option.text(
          "position",
          "",
          "What a streamed run had used of each source when its mixture last changed; the run sets"
              + " it.");
  public static final Option<String> CHAT_TEMPLATE =
      Option.text(
          "chat-template",
          "",
          "The text of a chat template; \"\": the model's own, or else a plain one; \"none\""
              + " joins prompts and completions as they are.");

  private TextRequest() {}

  /** Several paths or names as the option "path". */
  public static String joined(List<String> paths) {
    return String.join(BETWEEN_PATHS, paths);
  }

  /** The reverse of {@link #joined}; for the default data, one empty path. */
  public static List<String> paths(String joined) {
    return List.of(joined.split(BETWEEN_PATHS, -1));
  }

  public static boolean isStreamed(String stream) {
    return stream.equals("on") || stream.equals("counted");
  }

  /** Data that is only measured is read whole. A new run has resolved "auto". */
  public static boolean isStreamed(DatasetRequest request) {
    return !request.measuring() && isStreamed(request.get(STREAM));
  }

  /** The data and the validation data leave each other out, if one lies within the other. */
  public static FileOptions folderOptions(DatasetRequest request, boolean validation) {
    List<Path> others =
        validation
            ? paths(request.text("path", "")).stream()
                .filter(path -> !path.isEmpty())
                .map(TextRequest::local)
                .toList()
            : Stream.ofNullable(validationLocation(request)).toList();
    return fileOptions(request).without(others);
  }

  public static Tokenizer tokenizer(DatasetRequest request) {
    String path = request.get(TOKENIZER);
    if (path.isEmpty()) {
      return new ByteTokenizer();
    }
    try {
      Tokenizer own = TokenizerFolder.open(Path.of(path), Reading.of(request));
      String type = request.get(TOKENIZER_FOR);
      return type.isEmpty() ? own : PortableTokenizer.beside(own, type);
    } catch (IOException e) {
      throw new IllegalArgumentException("data.tokenizer: " + e.getMessage(), e);
    }
  }

  /** The path in data.validation; null if it is a share, or if all data is for validation. */
  public static @Nullable Path validationLocation(DatasetRequest request) {
    String given = request.get(VALIDATION);
    return request.measuring() || SHARE.read(given) != null ? null : local(given);
  }

  /** The given path. A name on the Hub is not looked up, and becomes a path that does not exist. */
  private static Path local(String given) {
    DataSetName name = DataSetName.of(given);
    return name == null
        ? TokenFileNames.resolve(Path.of(given))
        : Path.of(name.hub().repository() + "@");
  }

  public static SplitUse use(DatasetRequest request, @Nullable Path heldOut) {
    if (request.measuring()) {
      return SplitUse.MEASURING;
    }
    return heldOut == null ? SplitUse.TRAINING_AND_VALIDATION : SplitUse.TRAINING;
  }

  public static TextSources texts(DatasetRequest request, List<Path> paths, @Nullable Path heldOut)
      throws UnreadableDataException {
    return TextSources.open(paths, heldOut, fileOptions(request), use(request, heldOut));
  }

  public static FileOptions fileOptions(DatasetRequest request) {
    boolean joined = request.get(CHAT_TEMPLATE).equals(ChatTokenizer.NO_TEMPLATE);
    CsvForm.Rules layout = joined ? CsvForm.Rules.BY_HEADER : CsvForm.Rules.BY_ROWS;
    return new FileOptions(
        request.get(FIELD),
        request.get(ENCODING),
        outputFolders(request),
        !Reading.UNSORTED_FILES.isIn(request),
        Reading.LITERAL_CSV.isIn(request) ? CsvForm.Rules.LITERAL : layout,
        !Reading.WHOLE_DOCUMENTS.isIn(request));
  }

  public static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }

  /** Run output may be inside the data folder, as with {@code --data .}, but is not data. */
  public static Set<Path> outputFolders(DatasetRequest request) {
    return Stream.of(Path.of(request.folder()), cache(request))
        .map(TextRequest::absolute)
        .collect(Collectors.toSet());
  }

  public static Path cache(DatasetRequest request) {
    return request.get(CACHE).isEmpty()
        ? Path.of(request.folder()).resolve("tokens")
        : Path.of(request.get(CACHE));
  }

  /** Without a data path, reads only part of the JDK's sources so that training starts at once. */
  public static long byteLimit(DatasetRequest request) {
    return request
        .get(MAX_BYTES)
        .orElse(isDemonstration(request) ? JDK_DEFAULT_BYTES : Long.MAX_VALUE);
  }

  public static boolean isDemonstration(DatasetRequest request) {
    return request.text("path", "").isEmpty() && request.get(MAX_BYTES).isEmpty();
  }

  public static double validation(DatasetRequest request) {
    return request.measuring() ? 1 : share(request);
  }

  public static double share(DatasetRequest request) {
    return Objects.requireNonNullElse(SHARE.read(request.get(VALIDATION)), SHARE.defaultValue());
  }

  public static Dataset dataset(DatasetRequest request, Tokenizer tokenizer, TokenCorpus corpus) {
    return request.measuring()
        ? TokenDataset.forValidation(corpus, tokenizer, request.sequenceLength())
        : TokenDataset.inPasses(corpus, tokenizer, options(request));
  }

  public static TextOptions options(DatasetRequest request) {
    return new TextOptions(
        request.sequenceLength(),
        request.shards(),
        request.partition(),
        TextSplit.AUTO,
        share(request),
        request.seed());
  }

  public static Consumer<Notice> notices(DatasetRequest request) {
    return Notices.asLines(request.notices());
  }
}
