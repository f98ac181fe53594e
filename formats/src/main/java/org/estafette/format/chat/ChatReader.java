package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.notice.Topic;
import org.jspecify.annotations.Nullable;

/** Encodes the records of a data set, and keeps what the user should know about them. */
public final class ChatReader {
  /** The most names that are collected, which is more than a notice shows. */
  private static final int MAX_NAMES = 32;

  private static final List<String> MARKS =
      Stream.concat(Stream.of("label"), Marks.NAMES.stream()).toList();

  private final ChatTokenizer tokenizer;
  private final ChatEncoder encoder;
  private final FieldNames names;
  private final FieldNames usualNames;
  private final int context;
  private final boolean skipsBad;
  private final boolean checked;
  private final BadRecords bad;

  private final Set<ChatShape> shapes = EnumSet.noneOf(ChatShape.class);
  private final SortedSet<String> unusedFields = new TreeSet<>();
  private final SortedSet<String> leftOut = new TreeSet<>();
  private final SortedSet<String> restored = new TreeSet<>();
  private final SortedSet<String> ignoredMarks = new TreeSet<>();
  private final SortedSet<String> answerFields = new TreeSet<>();
  private boolean templated;
  private boolean untemplated;
  private boolean preformatted;
  private long emptyAnswers;
  private long listedAnswers;
  private long arrays;
  private String unreadContext = "";
  private long spelledEnds;
  private long withUsualNames;
  private long records;
  private long divided;
  private long markedAsBad;
  private long labelledZero;

  private sealed interface Outcome {}

  private record Failed(String reason) implements Outcome {}

  private record Empty(String field) implements Outcome {}

  private record MarkedAsBad() implements Outcome {}

  private record Read(
      ChatShape shape, RecordFields fields, ChatRecord content, ChatEncoder.Encoding encoding)
      implements Outcome {}

  /**
   * @param context tokens within which counted ones are marked
   * @param skipsBad whether records that cannot be trained on are left out
   * @param checked whether those that would teach the wrong thing are among them
   */
  public ChatReader(
      ChatTokenizer tokenizer, FieldNames names, int context, boolean skipsBad, boolean checked) {
    this.checked = checked;
    this.tokenizer = tokenizer;
    this.encoder = new ChatEncoder(tokenizer, names.verbatim());
    this.names = names;
    this.usualNames = names.usual();
    this.context = context;
    this.skipsBad = skipsBad;
    this.bad = new BadRecords(skipsBad);
  }

  /**
   * Encodes records on all cores. Bad ones are kept for {@link #checkRecords}.
   *
   * @throws BadRecordException if there are too many of those to go on
   */
  public List<EncodedRecord> encode(List<RawRecord> batch) throws BadRecordException {
    List<EncodedRecord> encoded = new ArrayList<>();
    List<Outcome> outcomes = batch.parallelStream().map(this::read).toList();
    for (int i = 0; i < batch.size(); i++) {
      switch (outcomes.get(i)) {
        case Failed(String reason) -> bad.add(batch.get(i), reason);
        case Empty(String field) -> bad.addEmpty(batch.get(i), field);
        case MarkedAsBad _ -> markedAsBad++;
        case Read read -> {
          String unlike = unlikeEarlier(read);
          if (unlike != null) {
            bad.add(batch.get(i), unlike);
          } else {
            note(read);
            encoded.addAll(examples(read));
          }
        }
      }
    }
    return encoded;
  }

  /**
   * The questions of each record that is wanted. Bad records are passed over.
   *
   * @param wanted is asked about the examples of each record in turn, until it accepts one
   * @param everyAnswer whether the earlier answers of a chat make questions too
   */
  public List<List<Question>> questions(
      List<RawRecord> batch, Predicate<Example> wanted, boolean everyAnswer) {
    List<List<Question>> questions = new ArrayList<>();
    for (Outcome outcome : batch.parallelStream().map(this::read).toList()) {
      if (outcome instanceof Read read
          && examples(read).stream().anyMatch(each -> wanted.test(each.cut(context).getFirst()))) {
        questions.add(Question.of(read.content(), read.fields(), encoder, !everyAnswer));
      }
    }
    questions.removeIf(List::isEmpty);
    return questions;
  }

  /**
   * @throws BadRecordException with all records so far that cannot be trained on, unless they are
   *     to be left out
   */
  public void checkRecords() throws BadRecordException {
    bad.check();
  }

  /**
   * Whether the template ends the answers so far with nothing that could stop the model, although
   * the tokenizer has such a token.
   */
  public boolean lacksStopToken() {
    return templated && encoder.endOfTurn().isEmpty() && !tokenizer.end().isEmpty();
  }

  public long badRecords() {
    return bad.count();
  }

  public boolean isAnswered(RawRecord record) {
    return read(record) instanceof Read read && examples(read).getFirst().answered();
  }

  public boolean isReadable(RawRecord record) {
    Outcome outcome = read(record);
    return !(outcome instanceof Failed || outcome instanceof Empty);
  }

  private RecordFields fields(RawRecord record) {
    // Validation data may have another shape than the data whose fields the user has named.
    boolean usual = names.isGiven() && !record.isChat(names) && record.isChat(usualNames);
    return new RecordFields(record, usual ? usualNames : names);
  }

  private long promptKey(ChatRecord content, RecordFields fields) {
    return PromptKey.of(
        names.problems() && content instanceof ChatRecord.Single(Chat chat)
            ? new ChatRecord.Single(ChatShape.answered(chat, fields))
            : content);
  }

  private Outcome read(RawRecord record) {
    if (!record.fault().isEmpty()) {
      return new Failed(VisibleText.of(record.fault()));
    }
    RecordFields fields = fields(record);
    ChatShape shape = ChatShape.of(fields).orElse(null);
    if (shape == null) {
      return ChatShape.emptyField(fields)
          .<Outcome>map(Empty::new)
          .orElseGet(() -> new Failed(unrecognised(fields)));
    }
    if (shape != ChatShape.PREFERENCE && shape != ChatShape.PROBLEM && isMarkedAsBad(fields)) {
      return new MarkedAsBad();
    }
    try {
      ChatRecord content = shape.read(fields, templatesTexts(shape, fields));
      Optional<String> prompt = checked ? shape.emptyPrompt(fields, content) : Optional.empty();
      if (prompt.isPresent()) {
        return new Empty(prompt.get());
      }
      if (tokenizer.origin() == ChatTokenizer.Origin.NONE
          && !(content instanceof ChatRecord.Untemplated)) {
        return new Failed(
            "the record needs a chat template, and data.chat-template is none (expected only a"
                + " prompt with a completion or preferences, as texts); leave out --chat-template"
                + " none");
      }
      if (names.problems() && shape != ChatShape.PREFERENCE) {
        return new Read(shape, fields, content, Question.problem(content, fields, encoder));
      }
      if (skipsBad && fields.listsAnswers()) {
        // Learning only the first of several answers is a guess, which this option declines.
        return new Failed("the answer is a list (expected one answer with --skip-bad-records)");
      }
      ChatEncoder.Encoding encoding = encoder.encode(content, context);
      if (checked) {
        Marks.checkRecord(fields);
        UnusedParts.check(encoding.leftOut());
      }
      return new Read(shape, fields, content, encoding);
    } catch (IllegalArgumentException e) {
      return new Failed(VisibleText.of(String.valueOf(e.getMessage())));
    }
  }

  /** A label of 0 may as well be a class, so it counts only if the user has named the field. */
  private boolean isMarkedAsBad(RecordFields fields) {
    boolean marked = false;
    for (String field : MARKS) {
      boolean numbers = !field.equals("label") || names.named().contains(field);
      Boolean good = Marks.truth(fields.peek(field), numbers);
      if (good != null) {
        fields.get(field);
        marked |= !good;
      }
    }
    return marked;
  }

  private List<EncodedRecord> examples(Read read) {
    String place = read.fields().record().place();
    List<Example> all = read.encoding().examples();
    long prompt = promptKey(read.content(), read.fields());
    records++;
    if (read.shape() == ChatShape.PREFERENCE) {
      int[] chosen = all.getFirst().tokens(0, all.getFirst().length());
      int differs = Arrays.mismatch(chosen, all.getLast().tokens(0, all.getLast().length()));
      int alike = names.verbatim() ? 0 : differs < 0 ? chosen.length : differs;
      return List.of(new EncodedRecord(place, all, true, records, alike, prompt));
    }
    boolean answered =
        !(read.content() instanceof ChatRecord.Single(Chat chat))
            || names.problems()
            || chat.turns().stream().anyMatch(Chat.Turn::learned);
    divided += all.size() > 1 ? 1 : 0;
    List<EncodedRecord> each = new ArrayList<>();
    for (Example example : all) {
      String which = all.size() > 1 ? ", example " + (each.size() + 1) : "";
      each.add(new EncodedRecord(place + which, List.of(example), answered, records, 0, prompt));
    }
    return each;
  }

  /** Whether plain texts become turns. */
  private boolean templatesTexts(ChatShape shape, RecordFields fields) {
    ChatTokenizer.Origin origin = tokenizer.origin();
    if (origin == ChatTokenizer.Origin.NONE) {
      return false;
    }
    boolean asInTrl =
        shape == ChatShape.PROBLEM || (shape == ChatShape.PREFERENCE && !names.isGiven());
    if (origin == ChatTokenizer.Origin.USER || !asInTrl) {
      return true;
    }
    // They stay text if the model is no chat model, or they are formatted already.
    boolean formatted =
        fields.peek("prompt") instanceof String prompt
            && tokenizer.firstAddedToken(prompt).isPresent();
    return !names.verbatim()
        && !formatted
        && (origin != ChatTokenizer.Origin.DEFAULT || fields.mentions("system"));
  }

  private String unrecognised(RecordFields fields) {
    List<String> missing = names.named().stream().filter(name -> !fields.has(name)).toList();
    String seen =
        fields.all().isEmpty() ? "no fields" : "the fields " + VisibleText.listed(fields.all());
    if (!missing.isEmpty()) {
      return Texts.format(
          "there is no value in %s, which data.fields names; the record has %s",
          fields.label(missing.getFirst()), seen);
    }
    String expected =
        names.problems()
            ? " (expected a value in prompt, question, problem or messages); name another field"
                + " with --fields prompt=FIELD"
            : " (expected values in messages, conversations, prompt and completion, instruction"
                + " and output, or chosen and rejected)";
    return "the record has " + seen + expected;
  }

  /** Why a record does not go with those before it; null if it does. */
  private @Nullable String unlikeEarlier(Read read) {
    boolean preference = read.shape() == ChatShape.PREFERENCE;
    if (!shapes.isEmpty() && preference != isPaired()) {
      return (preference
              ? "this record is a preference pair, unlike those before"
              : "this record is not a preference pair, unlike those before")
          + " (expected \"chosen\" and \"rejected\" in all records or in none)";
    }
    boolean plain = read.content() instanceof ChatRecord.Untemplated;
    if (!names.verbatim() && (plain ? templated : untemplated)) {
      return (plain ? "this record is plain text" : "this record needs the chat template")
          + ", unlike those before (expected one format for all); give each record a prompt, and"
          + " add --fields prompt";
    }
    return null;
  }

  private void note(Read read) {
    shapes.add(read.shape());
    if (!read.fields().array().isEmpty()) {
      arrays++;
    } else if (!read.fields().alternatives().isEmpty()) {
      listedAnswers++;
    }
    if (unreadContext.isEmpty()) {
      unreadContext = read.fields().unreadContext().orElse("");
    }
    if (!untemplated && read.content() instanceof ChatRecord.Untemplated first) {
      preformatted = tokenizer.isInOwnTemplate(first.prompt());
    }
    untemplated |= read.content() instanceof ChatRecord.Untemplated;
    templated |= !(read.content() instanceof ChatRecord.Untemplated);
    if (unusedFields.size() < MAX_NAMES) {
      unusedFields.addAll(read.fields().unread());
    }
    if (leftOut.size() < MAX_NAMES) {
      leftOut.addAll(read.encoding().leftOut());
    }
    if (restored.size() < MAX_NAMES) {
      restored.addAll(read.encoding().restored());
    }
    if (read.shape() == ChatShape.PROBLEM) {
      Optional.ofNullable(read.fields().name("completion")).ifPresent(answerFields::add);
      return; // Nothing in it is learned, and its columns may have any names.
    }
    if (!isPaired() && Boolean.FALSE.equals(Marks.truth(read.fields().peek("label"), true))) {
      labelledZero++;
    }
    for (String field : Marks.NAMES) {
      Object mark = read.fields().peek(field);
      if (read.fields().isFilled(field) && !Boolean.TRUE.equals(Marks.truth(mark, true))) {
        ignoredMarks.add(field);
      }
    }
    if (read.content() instanceof ChatRecord.Single(Chat chat)) {
      emptyAnswers += chat.turns().stream().anyMatch(ChatReader::isEmptyAnswer) ? 1 : 0;
      spelledEnds += chat.turns().stream().anyMatch(this::spellsEndOfTurn) ? 1 : 0;
    }
    if (names.isGiven() && !read.fields().names().isGiven()) {
      withUsualNames++;
    }
  }

  private boolean spellsEndOfTurn(Chat.Turn turn) {
    return !encoder.endOfTurn().isEmpty() && turn.text().contains(encoder.endOfTurn());
  }

  private static boolean isEmptyAnswer(Chat.Turn turn) {
    return turn.learned() && turn.text().isBlank() && !turn.fields().containsKey("tool_calls");
  }

  public boolean isPaired() {
    return shapes.contains(ChatShape.PREFERENCE);
  }

  /** The tokenizer to save with the model; it has the template if a record was rendered. */
  public Tokenizer tokenizer() {
    return templated ? tokenizer.trained(encoder.endOfTurn()) : tokenizer.untemplated(preformatted);
  }

  public List<Notice> notices() {
    List<Notice> lines = new ArrayList<>();
    String read = shapes.stream().map(String::valueOf).collect(Collectors.joining(", "));
    if (!answerFields.isEmpty()) {
      read += " with expected answers in " + VisibleText.listed(answerFields);
    }
    if (templated) {
      String template =
          switch (tokenizer.origin()) {
            case MODEL -> ", in the model's chat template";
            case USER -> ", in the given chat template";
            case DEFAULT -> ", in a plain chat template, because the model has none";
            case LEARNED -> ", in the plain chat template that the model has learned";
            case NONE -> "";
          };
      lines.add(Notice.of(Label.CHATS, read + template));
    }
    if (untemplated) {
      boolean chosen = names.problems() || tokenizer.origin() == ChatTokenizer.Origin.NONE;
      String advice = chosen ? "" : "; --fields prompt makes chats of such records";
      lines.add(Notice.of(Label.CHATS, read + " as plain text" + advice));
    }
    if (untemplated && tokenizer.origin() == ChatTokenizer.Origin.MODEL) {
      lines.add(
          Notice.caution("the model has a chat template, but it is not applied to these records"));
    }
    count(
        withUsualNames,
        Notice.note("records that lack the fields of data.fields, and are read by the usual names"),
        lines);
    if (!unusedFields.isEmpty()) {
      String which = names.problems() ? "fields passed only to reward functions" : "unused fields";
      lines.add(Notice.of(Label.CHATS, which + ": " + VisibleText.listed(unusedFields)));
    }
    if (!unreadContext.isEmpty()) {
      lines.add(
          Notice.caution(
              Texts.format(
                  "the model does not see the field %s; to add it to each prompt, give --fields %s",
                  VisibleText.quoted(unreadContext), names.optionWith("input", unreadContext))));
    }
    if (!restored.isEmpty()) {
      lines.add(
          Notice.note(
              "the chat template leaves out "
                  + VisibleText.listed(restored)
                  + " in earlier turns; each answer is trained with the prompt that it gets"
                  + " at inference"));
    }
    count(
        divided,
        Notice.note(
            "chats that make several examples, because the template rewrites earlier turns"),
        lines);
    if (!leftOut.isEmpty()) {
      lines.add(Notice.caution("the chat template leaves out " + VisibleText.listed(leftOut)));
    }
    if (templated && encoder.endOfTurn().isEmpty()) {
      lines.add(
          Notice.caution(
              "the chat template ends an answer with no special token of this tokenizer, so"
                  + " the model will not learn to stop"));
    }
    String learned = names.problems() ? "" : "the first is learned and ";
    String lists = "records with a list of answers, of which " + learned + "a score accepts any";
    count(listedAnswers, Notice.caution(lists), lines);
    count(arrays, Notice.caution(lists + ", except that json expects the whole array"), lines);
    count(
        emptyAnswers,
        Notice.caution("chats with an empty answer, which teaches the model to say nothing"),
        lines);
    String spelled = "chats with " + VisibleText.of(encoder.endOfTurn()) + " in a message";
    count(
        spelledEnds,
        Notice.caution(spelled + ", which the model reads as the end of a turn"),
        lines);
    count(
        markedAsBad,
        Notice.caution("records that are left out, because their label or weight marks them as bad")
            .about(Topic.SKIPPED_RECORDS),
        lines);
    count(
        labelledZero,
        Notice.caution("records with the label 0, which are learned unless you add --fields label"),
        lines);
    if (!ignoredMarks.isEmpty()) {
      lines.add(
          Notice.caution(
              "records are learned in full, whatever they have in "
                  + VisibleText.listed(ignoredMarks)
                  + "; only 0 or 1 on a chat or an answer has an effect"));
    }
    lines.addAll(bad.notices());
    return lines;
  }

  private static void count(long count, Notice what, List<Notice> lines) {
    if (count > 0) {
      lines.add(what.withText(Texts.format("%s: %,d", what.text(), count)));
    }
  }
}
