package org.estafette.format.data.chat;

import java.time.LocalDate;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.Reading;
import org.estafette.format.chat.BadRecordException;
import org.estafette.format.chat.ChatReader;
import org.estafette.format.chat.ChatTally;
import org.estafette.format.chat.EncodedRecord;
import org.estafette.format.chat.FieldNames;
import org.estafette.format.chat.FieldSearch;
import org.estafette.format.chat.HeldOutExamples;
import org.estafette.format.chat.HeldOutExamples.Row;
import org.estafette.format.chat.Question;
import org.estafette.format.chat.RawRecord;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.corpus.CorpusStream;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.corpus.TextSources;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DocumentCandidate;
import org.estafette.format.data.folder.SplitFiles;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.notice.Texts;
import org.estafette.notice.Topic;

/** The data of a run if it consists of chats, completions or preferences; held in memory. */
public final class ChatData implements AutoCloseable {
  public static final Option<String> FIELDS =
      Option.text(
          "fields",
          "",
          "The data's names for the fields of chats, as in \"prompt=question,completion=answer\""
              + " (docs/chats.md).");
  public static final Option<String> DATE =
      Option.text(
          "chat-date",
          "",
          "What a chat template takes for today, as in \"2026-03-31\"; a run records its first"
              + " day.");
  public static final Option<Boolean> SKIP_BAD =
      Option.flag(
          "skip-bad-records",
          false,
          "Leave out and count the records of chats that cannot be trained on, instead of"
              + " stopping.");

  public static final Option<Boolean> PROBLEMS =
      Option.flag(
          "problems",
          false,
          "Read each record as one problem with its columns, which needs no answer; --reward sets"
              + " it.");

  public static final Option<Boolean> FOUND =
      Option.flag("chats", false, "Whether the data has turned out to be chats; the run sets it.");

  /** Records that are encoded at once, on all cores. */
  private static final int BATCH = 256;

  /** The size of the sample of records from which lengths are estimated. */
  private static final int SAMPLE = 2000;

  /**
   * How many of the records with the most characters are tokenized to find the one with the most
   * tokens.
   */
  private static final int LONGEST = 16;

  /** The sample is drawn from this many bytes of the files. */
  private static final long MAX_SAMPLED_BYTES = 1 << 27;

  /** Tokens take 4 bytes each, and may fill half of the heap. */
  private static final long MAX_TOKENS = Runtime.getRuntime().maxMemory() / 8;

  private final DatasetRequest request;
  private final TextSources sources;
  private final List<TextSources.Part> parts;
  private final long byteLimit;
  private final FieldNames names;
  private final LocalDate today;
  private final ChatTokenizer tokenizer;
  private final ChatReader reader;
  private final ChatTally tally;
  private final HiddenCharacters hidden = new HiddenCharacters();
  private final ChatTrace trace = new ChatTrace();

  /**
   * @param sources closed with this object
   * @param share for validation, unless there are files for that
   * @param byteLimit of the files for training, and of those for validation
   */
  public ChatData(
      DatasetRequest request, TextSources sources, Tokenizer base, double share, long byteLimit) {
    this.request = request;
    this.sources = sources;
    this.parts = sources.parts(share);
    this.byteLimit = byteLimit;
    this.names = names(request);
    this.today = parsedDate(request.get(DATE));
    this.tokenizer = new ChatTokenizer(base, request.get(TextRequest.CHAT_TEMPLATE), today);
    this.reader =
        new ChatReader(
            tokenizer,
            names,
            request.sequenceLength(),
            request.get(SKIP_BAD),
            Reading.checksData(request));
    this.tally = new ChatTally(request.sequenceLength());
  }

  /** Whether the files are to be read as chats. */
  public static boolean isIn(CorpusStream corpus, DatasetRequest request, String textField) {
    FieldNames names = names(request);
    if (names.problems()) {
      return corpus.isMostlyRecords();
    }
    if (names.isGiven()) {
      // A run that has named the fields of its chats can still be evaluated on plain text.
      return !request.measuring() || corpus.isMostlyRecords();
    }
    return !textField.isEmpty()
        && new ChatFiles(corpus, names).holdChats(textField, Notices.asLines(request.notices()));
  }

  private static FieldNames names(DatasetRequest request) {
    return new FieldNames(request.get(FIELDS), Reading.of(request), request.get(PROBLEMS));
  }

  private static LocalDate parsedDate(String given) {
    try {
      return given.isEmpty() ? LocalDate.now(ZoneId.systemDefault()) : LocalDate.parse(given);
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(
          "data.chat-date = " + given + " (expected a date such as 2026-03-31)", e);
    }
  }

  public ChatTokenizer tokenizer() {
    return tokenizer;
  }

  /** What the template takes for today; empty if it never asks. */
  public Optional<LocalDate> date() {
    String sources =
        tokenizer.source() + tokenizer.forTools().map(ChatTokenizer::source).orElse("");
    return sources.contains("strftime_now") ? Optional.of(today) : Optional.empty();
  }

  /** Reads everything, and tells the request's notices what was found. */
  public Dataset dataset() throws UnreadableDataException {
    sources.notices().forEach(this::report);
    List<List<Row>> read = new ArrayList<>();
    Columns columns = columns(names.problems());
    for (TextSources.Part part : parts) {
      Map<Long, Row> byRecord = new LinkedHashMap<>();
      read(
          part.corpus(),
          columns,
          record ->
              byRecord
                  .computeIfAbsent(
                      record.record(),
                      _ ->
                          trace.add(
                              part.corpus(),
                              record.place(),
                              new Row(record.prompt(), new ArrayList<>(1))))
                  .examples()
                  .addAll(tally.add(record)));
      read.add(byRecord.values().stream().filter(kept -> !kept.examples().isEmpty()).toList());
    }
    checkRecords();
    for (int i = 0; i < read.size(); i++) {
      if (read.get(i).isEmpty()) {
        throw withoutExamples(parts.get(i).corpus());
      }
    }
    notices().forEach(this::report);
    if (!columns.converted().isEmpty()) {
      report(
          Notice.of(
              Label.CHATS,
              "as from `datasets`, a reward function gets numbers, booleans, dates or None in "
                  + VisibleText.listed(columns.converted())));
    }
    return new ExampleDataset(split(read), reader.tokenizer(), request);
  }

  /** The columns of all files, if they are wanted. */
  private Columns columns(boolean wanted) throws UnreadableDataException {
    Columns columns = new Columns(!Reading.FLAT_RECORDS.isIn(request) || !names.problems());
    for (TextSources.Part part : wanted ? parts : List.<TextSources.Part>of()) {
      new ChatFiles(part.corpus(), names)
          .read(
              true,
              record -> {
                columns.add(record);
                return true;
              });
    }
    return columns;
  }

  private void leaveOutTrained(List<Row> training, List<Row> validation) {
    int all = validation.size();
    if (validation.removeIf(HeldOutExamples.trainedOn(training, validation))) {
      report(
          Notice.of(
              Label.CHATS,
              Texts.format(
                  "%,d of %,d records for validation are left out, because the training data has"
                      + " their prompts",
                  all - validation.size(), all)));
    }
  }

  private void checkHeldOut(List<Row> training, List<Row> validation) {
    Set<Long> prompts = training.stream().map(Row::prompt).collect(Collectors.toSet());
    Set<Long> asked = validation.stream().map(Row::prompt).collect(Collectors.toSet());
    long shared = asked.stream().filter(prompts::contains).count();
    Set<Long> trained =
        joined(training).stream()
            .map(example -> HeldOutExamples.key(example, 0))
            .collect(Collectors.toSet());
    List<Example> heldOut = joined(validation);
    int sides = reader.isPaired() ? 2 : 1;
    int copies = 0;
    for (int i = 0; i < heldOut.size(); i += sides) {
      copies += trained.contains(HeldOutExamples.key(heldOut.get(i), 0)) ? 1 : 0;
    }
    if (shared > copies || (shared > 0 && names.problems())) {
      report(
          Notice.caution(
              Texts.format(
                  "%,d of %,d held-out prompts are also in the training data, so the validation is"
                      + " too optimistic; give --validation a file with other prompts",
                  shared, asked.size())));
    } else if (copies > 0) {
      report(
          Notice.caution(
              Texts.format(
                  "%,d of %,d validation examples are also in the training data, so the"
                      + " validation loss is too optimistic; remove them from one of the two",
                  copies, heldOut.size() / sides)));
    }
  }

  private static List<Example> joined(List<Row> rows) {
    return rows.stream().flatMap(row -> row.examples().stream()).toList();
  }

  private Examples split(List<List<Row>> read) throws UnreadableDataException {
    List<Row> training = new ArrayList<>();
    List<Row> validation = new ArrayList<>();
    List<Row> toSplit = new ArrayList<>();
    for (int i = 0; i < read.size(); i++) {
      double share = request.measuring() ? 1 : parts.get(i).validation();
      (share == 0 ? training : share == 1 ? validation : toSplit).addAll(read.get(i));
    }
    if (toSplit.size() > 1) {
      double share = TextRequest.share(request);
      BitSet heldOut =
          Reading.FLAT_RECORDS.isIn(request)
              ? HeldOutExamples.byRecords(toSplit, share, request.seed())
              : HeldOutExamples.byPrompts(toSplit, share, request.seed(), names.problems());
      for (int i = 0; i < toSplit.size(); i++) {
        (heldOut.get(i) ? validation : training).add(toSplit.get(i));
      }
    } else if (validation.isEmpty()) {
      throw new UnreadableDataException(
          sources.main().path().toString(),
          "it has only one example (expected another to hold out, or data in --validation)");
    } else {
      training.addAll(toSplit);
    }
    if (Reading.checksData(request)) {
      leaveOutTrained(training, validation);
    }
    checkHeldOut(training, validation);
    return new Examples(
        joined(training),
        joined(validation),
        reader.isPaired(),
        reader.badRecords() + tally.leftOut(),
        trace.of(training, validation));
  }

  private UnreadableDataException withoutExamples(CorpusStream corpus) {
    List<String> reasons =
        notices().stream()
            .filter(notice -> notice.topic() == Topic.SKIPPED_RECORDS)
            .map(notice -> ": " + notice.text())
            .toList();
    List<String> files = DocumentCandidate.names(corpus.files());
    return new UnreadableDataException(
        corpus.path().toString(),
        "there is no example to learn from in "
            + (corpus.isSingle() || files.isEmpty() ? "it" : SplitFiles.listed(files))
            + " (expected "
            + (names.problems() ? "records with a prompt" : "chats with an answer of the assistant")
            + ", in JSON, CSV, Parquet or Arrow)"
            + String.join("", reasons));
  }

  /**
   * Reads everything without keeping it, and tells the request's notices what was found.
   *
   * @param each receives the records for training, and then those for validation
   */
  public ChatTally inspect(Consumer<EncodedRecord> each) throws UnreadableDataException {
    sources.notices().forEach(this::report);
    for (TextSources.Part part : parts) {
      read(part.corpus(), columns(false), each.andThen(tally::add));
    }
    checkRecords();
    notices().forEach(this::report);
    return tally;
  }

  /**
   * The questions of the records that the held-out examples of {@link #dataset} come from.
   *
   * @param everyAnswer whether the earlier answers of a chat make questions too
   * @param allFields whether the questions get all fields of their records
   */
  public List<List<Question>> questions(
      List<Example> heldOut, boolean everyAnswer, boolean allFields)
      throws UnreadableDataException {
    List<ChatFiles> all =
        parts.stream()
            .filter(part -> request.measuring() || part.validation() > 0)
            .map(part -> new ChatFiles(part.corpus(), names))
            .toList();
    Columns columns = columns(allFields);
    Map<Long, Integer> open = new HashMap<>();
    heldOut.forEach(example -> open.merge(HeldOutExamples.key(example, 0), 1, Integer::sum));
    Predicate<Example> wanted =
        example -> {
          Integer left = open.computeIfPresent(HeldOutExamples.key(example, 0), (_, n) -> n - 1);
          return left != null && left >= 0;
        };
    List<List<Question>> questions = new ArrayList<>();
    List<RawRecord> batch = new ArrayList<>();
    for (ChatFiles files : all) {
      files.read(
          allFields,
          record -> {
            batch.add(columns.complete(record));
            if (batch.size() == BATCH) {
              questions.addAll(reader.questions(batch, wanted, everyAnswer));
              batch.clear();
            }
            return true;
          });
    }
    questions.addAll(reader.questions(batch, wanted, everyAnswer));
    return questions;
  }

  private List<Notice> notices() {
    List<Notice> lines = new ArrayList<>(reader.notices());
    // A problem keeps all of its expected answer, even if its example is cut.
    tally.notices().stream()
        .filter(notice -> !names.problems() || notice.topic() == Topic.SKIPPED_RECORDS)
        .forEach(lines::add);
    lines.addAll(hidden.notices());
    return lines;
  }

  private void read(CorpusStream corpus, Columns columns, Consumer<EncodedRecord> each)
      throws UnreadableDataException {
    List<RawRecord> batch = new ArrayList<>();
    long before = tally.tokens();
    ChatFiles files = new ChatFiles(corpus, names);
    ChatLimit limit =
        spreadsLimit() ? ChatLimit.spread(files, byteLimit) : new ChatLimit.First(byteLimit);
    List<String> skipped =
        files.read(
            names.problems(),
            record -> {
              if (limit.keeps(record)) {
                batch.add(columns.complete(record));
                hidden.add(record);
              }
              if (batch.size() == BATCH) {
                encode(batch).forEach(each);
                batch.clear();
                checkSize(corpus, before);
                request.progress().on(corpus.read(), corpus.size() + 1, tally.records());
              }
              return !limit.isReached();
            });
    encode(batch).forEach(each);
    request.progress().on(corpus.size(), corpus.size(), tally.records());
    corpus.notices().forEach(this::report);
    if (!skipped.isEmpty()) {
      report(Notice.of(Label.FILES, "skipping files without chats: " + SplitFiles.listed(skipped)));
    }
    limit.line().ifPresent(line -> report(Notice.of(Label.CHATS, line)));
  }

  private boolean spreadsLimit() {
    return byteLimit < Long.MAX_VALUE && !Reading.WHOLE_DOCUMENTS.isIn(request);
  }

  private List<EncodedRecord> encode(List<RawRecord> records) throws UnreadableDataException {
    try {
      return reader.encode(records);
    } catch (BadRecordException e) {
      throw unreadable(e);
    }
  }

  private void checkRecords() throws UnreadableDataException {
    try {
      reader.checkRecords();
    } catch (BadRecordException e) {
      throw unreadable(e);
    }
    if (Reading.checksData(request) && !names.problems() && reader.lacksStopToken()) {
      throw new UnreadableDataException(
          sources.main().path().toString(),
          "the chat template ends an answer with no special token of this tokenizer, so the model"
              + " would not learn to stop (expected one, such as {{ eos_token }}): give"
              + " --chat-template a template that has it");
    }
  }

  private static UnreadableDataException unreadable(BadRecordException e) {
    return new UnreadableDataException(e.file(), 0, String.valueOf(e.getMessage()), e);
  }

  /** Refuses data that is far too large as soon as the part that was read shows it. */
  private void checkSize(CorpusStream corpus, long tokensBefore) throws UnreadableDataException {
    long tokens = tally.tokens() - tokensBefore;
    double expected = (double) tokens * corpus.size() / Math.max(1, corpus.read());
    boolean foreseen =
        byteLimit == Long.MAX_VALUE && tokens > MAX_TOKENS / 100 && expected > 2.0 * MAX_TOKENS;
    if (foreseen || tally.tokens() > MAX_TOKENS) {
      throw new UnreadableDataException(
          corpus.path().toString(),
          Texts.format(
              "its chats have about %,.0f million tokens (expected at most %,d million, which fill"
                  + " half of Java's heap); read a part with data.max-bytes, or allow more memory,"
                  + " as with ESTAFETTE_OPTS=-Xmx16g",
              (tokensBefore + expected) / 1e6, MAX_TOKENS / 1_000_000));
    }
  }

  /**
   * The lengths of the records: of all if they are only measured, otherwise of a sample.
   *
   * @throws UnreadableDataException if many of them are bad
   */
  public ChatTally lengths() throws UnreadableDataException {
    if (request.measuring()) {
      return inspect(record -> {});
    }
    encode(sample()).forEach(tally::add);
    return tally;
  }

  /**
   * The examples of the longest records in a sample, which are much quicker to find than all
   * lengths.
   */
  public List<Example> longest() throws UnreadableDataException {
    List<RawRecord> longest =
        sample().stream()
            .map(record -> Map.entry(-record.values().toString().length(), record))
            .sorted(Map.Entry.comparingByKey())
            .limit(LONGEST)
            .map(Map.Entry::getValue)
            .toList();
    return encode(longest).stream().map(record -> record.sides().getFirst()).toList();
  }

  public boolean hasAnswers() throws UnreadableDataException {
    return sample().stream().anyMatch(reader::isAnswered);
  }

  public boolean isReadable() throws UnreadableDataException {
    return sample().stream().allMatch(reader::isReadable);
  }

  public Optional<String> unknownFields() throws UnreadableDataException {
    FieldSearch search = new FieldSearch(names);
    for (TextSources.Part part : parts) {
      new ChatFiles(part.corpus(), names)
          .read(
              names.problems(),
              record -> {
                search.add(record);
                return !search.hasAllFields();
              });
    }
    return search.unknownFields();
  }

  private List<RawRecord> sample() throws UnreadableDataException {
    List<RawRecord> sample = new ArrayList<>();
    long[] seen = {0};
    long most = spreadsLimit() ? MAX_SAMPLED_BYTES : Math.min(byteLimit, MAX_SAMPLED_BYTES);
    for (TextSources.Part part : parts) {
      CorpusStream corpus = part.corpus();
      new ChatFiles(corpus, names)
          .read(record -> {
            long place = CounterRandom.below(request.seed(), seen[0], ++seen[0]);
            if (sample.size() < SAMPLE) {
              sample.add(record);
            } else if (place < SAMPLE) {
              sample.set((int) place, record);
            }
            return corpus.read() < most || sample.size() < SAMPLE;
          });
    }
    return sample;
  }

  @Override
  public void close() throws UnreadableDataException {
    sources.close();
  }

  private void report(Notice notice) {
    request.notices().accept(notice.line());
  }
}
