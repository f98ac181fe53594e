package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.List;
import org.estafette.format.chat.Chat.Turn;
import org.estafette.format.tokenizer.jinja.Rendering.Span;

/**
 * Puts each answer of a chat after the prompt that a server would write for it. Thread-safe.
 *
 * <p>A finished chat shows that only if its template leaves the past alone. Qwen3 drops the
 * reasoning of earlier answers, DeepSeek-R1 that of all, and Mistral Nemo writes the system text
 * only before an open question.
 *
 * <p>A chat makes one example for each answer that is rewritten later, and these are held out
 * together. Reasoning that the template removes is put back. Without any, the model learns to close
 * a block that the prompt opens.
 */
record ServedAnswers(ChatRenderer renderer, AssistantTurns turns) {
  /** Characters in which two prompts must end alike to have the same header. */
  private static final int HEADER_END = 3;

  record Answer(Turn turn, Span span) {}

  /** The text of one example, with the answers in it that are learned. */
  record Passage(String text, List<Answer> answers) {}

  /**
   * The fewest texts that hold all learned answers, in the chat's order.
   *
   * @param whole the finished chat, which is preferred where it serves
   * @param limit answers that begin after this character may be left out
   * @throws IllegalArgumentException if an answer cannot be found
   */
  List<Passage> of(Chat chat, String whole, int limit) {
    List<Passage> each = new ArrayList<>();
    for (int i = 0, start = 0; i < chat.turns().size() && start < limit; i++) {
      if (chat.turns().get(i).learned()) {
        each.add(served(chat, i, whole));
        start = each.getLast().answers().getFirst().span().start();
      }
    }
    List<Passage> joined = new ArrayList<>(List.of(new Passage(whole, new ArrayList<>())));
    for (Passage one : each.reversed()) {
      Answer answer = one.answers().getFirst();
      if (!joined.getFirst().text().regionMatches(0, one.text(), 0, answer.span().end())) {
        joined.addFirst(new Passage(one.text(), new ArrayList<>()));
      }
      joined.getFirst().answers().addFirst(answer);
    }
    if (joined.size() > 1 && joined.getLast().answers().isEmpty()) {
      joined.removeLast();
    }
    return joined;
  }

  /** One answer after its prompt. */
  Passage served(Chat chat, int index, String whole) {
    Turn turn = chat.turns().get(index);
    Chat asked = chat.until(index + 1);
    String last = index == chat.turns().size() - 1 ? whole : renderer.attempt(asked, false);
    if (last.isEmpty()) {
      return passage(whole, turn, turns.place(chat, index, whole));
    }
    String prompt = index == 0 ? "" : renderer.attempt(chat.until(index), true);
    boolean follows = !prompt.isEmpty() && last.startsWith(prompt);
    Span span =
        follows
            ? new Span(prompt.length(), turns.end(asked, index, last, prompt.length()))
            : turns.place(asked, index, last);
    String before = last.substring(0, span.start());
    String answer = last.substring(span.start(), span.end());
    Thinking thinking = Thinking.of(turn);
    boolean opened = prompt.stripTrailing().endsWith(Thinking.OPEN);
    boolean closed = prompt.stripTrailing().endsWith(Thinking.CLOSE);
    if (opened && !answer.contains(Thinking.CLOSE) && thinking.text().isEmpty()) {
      return withEmptyThinking(asked, index);
    }
    String text;
    if (prompt.isEmpty()
        || (!follows && thinking.isIn(answer) && (closed || !sameEnding(prompt, before)))) {
      return passage(last, turn, span);
    } else if (opened && !answer.contains(Thinking.CLOSE)) {
      text = thinking.afterOpening(prompt) + answer.stripLeading();
    } else if (!closed && isDropped(thinking, answer)) {
      text = Thinking.OPEN + thinking.afterOpening(Thinking.OPEN) + answer.stripLeading();
    } else if (!follows && (prompt.startsWith(before) || sameEnding(prompt, before))) {
      text = answer;
    } else {
      return passage(last, turn, span);
    }
    return passage(
        prompt + text + last.substring(span.end()),
        turn,
        new Span(prompt.length(), prompt.length() + text.length()));
  }

  /** The model must close the block that its prompt opens, in the template's own way. */
  private Passage withEmptyThinking(Chat asked, int index) {
    Turn turn = asked.turns().get(index);
    Turn reasoned = turn.with(Thinking.FIELDS.getFirst(), ChatRenderer.PLACEHOLDER);
    Chat other = asked.until(index).followedBy(List.of(reasoned));
    Passage full = served(other, index, renderer.render(other, false).text());
    String text = full.text().replace(ChatRenderer.PLACEHOLDER, "");
    Span span = full.answers().getFirst().span();
    return passage(
        text, turn, new Span(span.start(), span.end() - (full.text().length() - text.length())));
  }

  /** Whether the template removes reasoning that the model is free to write. */
  private boolean isDropped(Thinking thinking, String answer) {
    return !thinking.text().isEmpty()
        && !thinking.isIn(answer)
        && renderer.names(Thinking.CLOSE)
        && !answer.contains(Thinking.CLOSE);
  }

  private static boolean sameEnding(String prompt, String before) {
    String header = before.stripTrailing();
    return prompt
        .stripTrailing()
        .endsWith(header.substring(Math.max(0, header.length() - HEADER_END)));
  }

  private static Passage passage(String text, Turn turn, Span span) {
    return new Passage(text, List.of(new Answer(turn, span)));
  }
}
