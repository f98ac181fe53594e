package org.estafette.training.score;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.answer.AnswerParser;
import org.estafette.format.answer.ChatFormats;
import org.estafette.format.answer.ParsedAnswer;
import org.estafette.format.chat.Question;
import org.junit.jupiter.api.Test;

final class AnswerWriterTest {
  private static final Tokenizer BYTES = ChatFormats.tokenizer("qwen3");
  private static final String REASONING = "<think>" + "r".repeat(485) + "</think>";

  /** What becomes of a model that wants to write this text. */
  private static Answer answer(String text, int context, int limit) {
    return answer(text, context, limit, 0);
  }

  private static Answer answer(String text, int context, int limit, int reasoning) {
    int[] all = BYTES.encode("?" + text);
    TextGenerator model =
        (prompt, most, _, _, _) -> {
          assertThat(all).startsWith(prompt);
          return Arrays.copyOfRange(all, prompt.length, Math.min(all.length, prompt.length + most));
        };
    int[] right = BYTES.encode("Lima");
    Question question =
        new Question(
            "", BYTES.encode("?"), right, "", List.of(), List.of(), List.of(), "", Map.of());
    ParsedAnswer expected = new ParsedAnswer("", false, "Lima", "Lima", "Lima", List.of("Lima"));
    return new AnswerWriter(new AnswerParser(BYTES), context, _ -> limit, reasoning)
        .write(model, List.of(new Answer(question, expected, expected, right, true)), _ -> {})
        .getFirst();
  }

  @Test
  void reasoningShouldNotCountTowardsTheUsualLimit() {
    Answer answer = answer(REASONING + "It must be Lima, I think.", 9000, 0);
    assertThat(answer.written().result()).isEqualTo("It must be Lima, I think.");
    assertThat(answer.ended()).isTrue();
    assertThat(answer("x".repeat(900), 9000, 0).tokens()).hasSize(128);
    assertThat(answer(REASONING + "x".repeat(900), 9000, 0).tokens()).hasSize(500 + 128);
    assertThat(answer("<think>" + "r".repeat(5000), 9000, 0).tokens()).hasSize(2048 + 128);
  }

  @Test
  void theLimitOfARewardShouldGrowOnlyForReasoning() {
    assertThat(answer(REASONING + "Lima", 9000, 5, 1024).written().result()).isEqualTo("Lima");
    assertThat(answer("[THINK]a[/THINK]Lima", 9000, 5, 1024).ended()).isTrue();
    assertThat(answer("It must be Lima", 9000, 5, 1024).tokens()).hasSize(5);
  }

  @Test
  void anAnswerThatJustFillsItsLimitShouldNotCountAsCut() {
    assertThat(answer("Lima", 9000, 4).ended()).isTrue();
    assertThat(answer("Limas", 9000, 4).ended()).isFalse();
  }

  @Test
  void theUsersLimitAndTheContextShouldCutReasoningToo() {
    Answer limited = answer(REASONING + "Lima", 9000, 300);
    assertThat(limited.tokens()).hasSize(300);
    assertThat(limited.ended()).isFalse();
    assertThat(answer(REASONING + "Lima", 200, 0).tokens()).hasSize(200);
    assertThat(answer("x".repeat(900), 9000, 1000).ended()).isTrue();
  }
}
