package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.jspecify.annotations.Nullable;

/** Encodes the records of a data set, and keeps what the user should know about them. */
public final class ChatReader {
  /** More names than a notice shows. */
  private static final int MAX_NAMES = 32;

  private static final FieldNames USUAL_NAMES = new FieldNames("");

  private final ChatTokenizer tokenizer;
  private final ChatEncoder encoder;
  private final FieldNames names;
  private final int context;

  private final Set<ChatShape> shapes = EnumSet.noneOf(ChatShape.class);
  private final SortedSet<String> unusedFields = new TreeSet<>();
  private final SortedSet<String> leftOut = new TreeSet<>();
  private boolean templated;
  private boolean untemplated;
  private long emptyAnswers;
  private long spelledEnds;
  private long withUsualNames;

  /** What one thread has made of a record. */
  private sealed interface Outcome {}

  private record Failed(String reason) implements Outcome {}

  private record Read(
      ChatShape shape,
      boolean usualNames,
      ChatRecord content,
      EncodedRecord encoded,
      List<String> unusedFields,
      List<String> leftOut)
      implements Outcome {}

  /**
   * @param context tokens within which counted ones are marked
   */
  public ChatReader(ChatTokenizer tokenizer, FieldNames names, int context) {
    this.tokenizer = tokenizer;
    this.encoder = new ChatEncoder(tokenizer);
    this.names = names;
    this.context = context;
  }

  /**
   * Encodes records on all cores.
   *
   * @throws BadRecordException for the first one that cannot be trained on
   */
  public List<EncodedRecord> encode(List<RawRecord> records) throws BadRecordException {
    List<EncodedRecord> encoded = new ArrayList<>();
    for (Outcome outcome : records.parallelStream().map(this::read).toList()) {
      RawRecord record = records.get(encoded.size());
      switch (outcome) {
        case Failed(String reason) -> throw new BadRecordException(record, reason);
        case Read read -> {
          note(record, read);
          encoded.add(read.encoded());
        }
      }
    }
    return encoded;
  }

  private Outcome read(RawRecord record) {
    // Validation data may have another shape than the data whose fields the user has named.
    boolean usualNames = names.isGiven() && !record.isChat(names) && record.isChat(USUAL_NAMES);
    RecordFields fields = new RecordFields(record, usualNames ? USUAL_NAMES : names);
    ChatShape shape = ChatShape.of(fields).orElse(null);
    if (shape == null) {
      return new Failed(unrecognised(fields));
    }
    try {
      ChatRecord content = shape.read(fields, templatesTexts(shape));
      if (tokenizer.origin() == ChatTokenizer.Origin.NONE
          && !(content instanceof ChatRecord.Untemplated)) {
        return new Failed(
            "the record needs a chat template, and data.chat-template is none (expected only a"
                + " prompt with a completion or preferences, as texts); leave out --chat-template"
                + " none");
      }
      List<String> missing = new ArrayList<>();
      Chat chat = chat(content);
      EncodedRecord encoded =
          new EncodedRecord(
              record.file() + ", " + record.position(),
              encoder.encode(content, context, missing::add),
              chat == null || chat.turns().stream().anyMatch(Chat.Turn::learned));
      return new Read(shape, usualNames, content, encoded, fields.unread(), missing);
    } catch (IllegalArgumentException e) {
      return new Failed(VisibleText.of(String.valueOf(e.getMessage())));
    }
  }

  /** Whether plain texts become turns. As in TRL, preferences do only if the user asks for it. */
  private boolean templatesTexts(ChatShape shape) {
    return switch (tokenizer.origin()) {
      case NONE -> false;
      case USER -> true;
      case MODEL, DEFAULT -> shape != ChatShape.PREFERENCE || names.isGiven();
    };
  }

  private static @Nullable Chat chat(ChatRecord content) {
    return content instanceof ChatRecord.Single(Chat chat) ? chat : null;
  }

  private String unrecognised(RecordFields fields) {
    List<String> missing = names.named().stream().filter(name -> !fields.has(name)).toList();
    String seen =
        fields.all().isEmpty() ? "no fields" : "the fields " + VisibleText.listed(fields.all());
    return missing.isEmpty()
        ? "the record has "
            + seen
            + " (expected values in messages, conversations, prompt and completion, instruction"
            + " and output, or chosen and rejected)"
        : "there is no value in "
            + fields.label(missing.getFirst())
            + ", which data.fields names; the record has "
            + seen;
  }

  private void note(RawRecord record, Read read) throws BadRecordException {
    boolean preference = read.shape() == ChatShape.PREFERENCE;
    if (!shapes.isEmpty() && preference != isPaired()) {
      throw new BadRecordException(
          record,
          (preference
                  ? "this is the first preference"
                  : "this is no preference, unlike those before")
              + " (expected \"chosen\" and \"rejected\" in all records or in none)");
    }
    shapes.add(read.shape());
    untemplated |= read.content() instanceof ChatRecord.Untemplated;
    templated |= !(read.content() instanceof ChatRecord.Untemplated);
    if (unusedFields.size() < MAX_NAMES) {
      unusedFields.addAll(read.unusedFields());
    }
    if (leftOut.size() < MAX_NAMES) {
      leftOut.addAll(read.leftOut());
    }
    Chat chat = chat(read.content());
    if (chat != null && chat.turns().stream().anyMatch(ChatReader::isEmptyAnswer)) {
      emptyAnswers++;
    }
    if (chat != null && chat.turns().stream().anyMatch(this::spellsEndOfTurn)) {
      spelledEnds++;
    }
    if (read.usualNames()) {
      withUsualNames++;
    }
  }

  private boolean spellsEndOfTurn(Chat.Turn turn) {
    return !encoder.endOfTurn().isEmpty() && turn.text().contains(encoder.endOfTurn());
  }

  private static boolean isEmptyAnswer(Chat.Turn turn) {
    return turn.learned() && turn.text().isBlank() && !turn.fields().containsKey("tool_calls");
  }

  /** Whether the records are preferences. */
  public boolean isPaired() {
    return shapes.contains(ChatShape.PREFERENCE);
  }

  /** The tokenizer to save with the model; it has the template if a record was rendered. */
  public Tokenizer tokenizer() {
    return templated ? tokenizer.trained(encoder.endOfTurn()) : tokenizer.original();
  }

  /** Lines about the records so far. */
  public List<String> notices() {
    List<String> lines = new ArrayList<>();
    String read =
        "chats     " + shapes.stream().map(String::valueOf).collect(Collectors.joining(", "));
    if (templated) {
      lines.add(
          read
              + switch (tokenizer.origin()) {
                case MODEL -> ", in the model's chat template";
                case USER -> ", in the given chat template";
                case DEFAULT -> ", in a plain chat template, because the model has none";
                case NONE -> "";
              });
    }
    if (untemplated) {
      boolean chosen = tokenizer.origin() == ChatTokenizer.Origin.NONE;
      lines.add(
          read
              + " as plain text"
              + (chosen ? "" : "; --fields prompt makes chats of such records"));
    }
    if (withUsualNames > 0) {
      lines.add(
          String.format(
              Locale.ROOT,
              "note      records that lack the fields of data.fields, and are read by the usual"
                  + " names: %,d",
              withUsualNames));
    }
    if (!unusedFields.isEmpty()) {
      lines.add("chats     unused fields: " + VisibleText.listed(unusedFields));
    }
    if (!leftOut.isEmpty()) {
      lines.add("caution   the chat template leaves out " + VisibleText.listed(leftOut));
    }
    if (templated && encoder.endOfTurn().isEmpty()) {
      lines.add(
          "caution   the chat template ends an answer with no special token of this tokenizer, so"
              + " the model will not learn to stop");
    }
    if (emptyAnswers > 0) {
      lines.add(
          String.format(
              Locale.ROOT,
              "caution   chats with an empty answer, which teaches the model to say nothing: %,d",
              emptyAnswers));
    }
    if (spelledEnds > 0) {
      lines.add(
          String.format(
              Locale.ROOT,
              "caution   chats with %s in a message, which the model reads as the end of a turn:"
                  + " %,d",
              VisibleText.of(encoder.endOfTurn()),
              spelledEnds));
    }
    return lines;
  }
}
