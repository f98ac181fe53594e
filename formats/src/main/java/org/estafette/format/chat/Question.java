package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Example;
import org.estafette.format.chat.Chat.Turn;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * An answer of a record, and the prompt that a server would write for it.
 *
 * @param place the record's file and position
 * @param answer with the token that ends it
 * @param asked the messages before the answer, or a text if that is the record's prompt
 * @param calls the names of the tools in the answer's {@code tool_calls}
 * @param tools those that the chat offers
 * @param alternatives other answers that are right too
 * @param array the list of these answers in JSON, if that may itself be the answer; else empty
 * @param columns of the data, with null where the record has no value
 */
public record Question(
    String place,
    int[] prompt,
    int[] answer,
    Object asked,
    List<String> calls,
    List<?> tools,
    List<String> alternatives,
    String array,
    Map<String, @Nullable Object> columns)
    implements Example.Origin {
  /** A context length at which no answer is cut. */
  private static final int ANY_CONTEXT = 1 << 24;

  /**
   * The answers of a record that would be learned; of a preference, the chosen ones.
   *
   * @param onlyLast whether the earlier answers of a chat are left out
   */
  static List<Question> of(
      ChatRecord content, RecordFields fields, ChatEncoder encoder, boolean onlyLast) {
    if (content instanceof ChatRecord.Untemplated plain) {
      Example example = encoder.encode(plain, ANY_CONTEXT).examples().getFirst();
      return askedIn(example, plain.prompt(), List.of(), List.of(), fields);
    }
    Chat chat =
        content instanceof ChatRecord.Preferred pair
            ? onlyRead(pair.prompt()).followedBy(pair.chosen())
            : ((ChatRecord.Single) content).chat();
    List<Question> questions = new ArrayList<>();
    for (int i = chat.turns().size() - 1; i >= 0 && (!onlyLast || questions.isEmpty()); i--) {
      if (chat.turns().get(i).learned()) {
        ask(chat.until(i + 1), fields, encoder, questions);
      }
    }
    return questions.reversed();
  }

  /**
   * A record as one problem: an example with only its last answer, whose origin is the question.
   *
   * @throws IllegalArgumentException if it asks nothing
   */
  static ChatEncoder.Encoding problem(
      ChatRecord content, RecordFields fields, ChatEncoder encoder) {
    List<Question> found = new ArrayList<>();
    ChatEncoder.Encoding encoding;
    if (content instanceof ChatRecord.Untemplated(String prompt, List<String> answers)) {
      encoding = encoder.continued(prompt, answers.getFirst());
      found.addAll(askedIn(encoding.examples().getFirst(), prompt, List.of(), List.of(), fields));
    } else {
      Chat chat = ChatShape.answered(((ChatRecord.Single) content).chat(), fields);
      Require.argument(
          chat.turns().size() >= 2, "the prompt is empty (expected a text or messages)");
      encoding = ask(chat, fields, encoder, found);
    }
    // Without a question nothing counts in the example, so it is left out and reported.
    Example example = found.isEmpty() ? encoding.examples().getLast() : found.getFirst().example();
    return new ChatEncoder.Encoding(List.of(example), encoding.leftOut(), Set.of());
  }

  /** The question of an example that was read as a problem. */
  public static Question behind(Example problem) {
    return (Question) Objects.requireNonNull(problem.origin());
  }

  public Question expecting(int[] other) {
    return new Question(place, prompt, other, asked, calls, tools, List.of(), "", columns);
  }

  private Example example() {
    int[] tokens = IntStream.concat(IntStream.of(prompt), IntStream.of(answer)).toArray();
    BitSet counted = new BitSet();
    counted.set(prompt.length, tokens.length);
    return new Example(tokens, counted, this);
  }

  /** Adds the question for a chat's last turn. */
  private static ChatEncoder.Encoding ask(
      Chat chat, RecordFields fields, ChatEncoder encoder, List<Question> to) {
    Turn turn = chat.turns().getLast();
    Chat before = onlyRead(chat.until(chat.turns().size() - 1));
    Chat asked = before.followedBy(List.of(new Turn(turn.fields(), true, List.of())));
    ChatEncoder.Encoding encoding = encoder.encode(new ChatRecord.Single(asked), ANY_CONTEXT);
    Object prompt =
        fields.textOrMessages("prompt") instanceof String text
            ? text
            : before.turns().stream().map(Turn::fields).toList();
    List<?> tools = chat.variables().get("tools") instanceof List<?> given ? given : List.of();
    to.addAll(askedIn(encoding.examples().getLast(), prompt, calls(turn), tools, fields));
    return encoding;
  }

  private static Chat onlyRead(Chat chat) {
    return chat.with(chat.turns().stream().map(Turn::onlyRead).toList());
  }

  /** The question of an example; none if nothing comes before its answer. */
  private static List<Question> askedIn(
      Example example, Object asked, List<String> calls, List<?> tools, RecordFields fields) {
    int start = example.answerStart();
    if (start <= 0) {
      return List.of();
    }
    return List.of(
        new Question(
            fields.record().place(),
            example.tokens(0, start),
            example.tokens(start, example.answerEnd()),
            asked,
            calls,
            tools,
            fields.alternatives(),
            fields.array(),
            fields.record().columns()));
  }

  private static List<String> calls(Turn turn) {
    List<String> names = new ArrayList<>();
    if (turn.fields().get("tool_calls") instanceof List<?> calls) {
      for (Object call : calls) {
        if (call instanceof Map<?, ?> outer) {
          Map<?, ?> function = outer.get("function") instanceof Map<?, ?> inner ? inner : outer;
          names.add(String.valueOf(function.get("name")));
        }
      }
    }
    return names;
  }
}
