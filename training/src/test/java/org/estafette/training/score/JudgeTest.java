package org.estafette.training.score;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.answer.AnswerParser;
import org.estafette.format.answer.ChatFormats;
import org.estafette.format.chat.Question;
import org.estafette.training.record.summary.ScoreWarnings;
import org.estafette.training.record.summary.TaskScore;
import org.estafette.training.record.summary.TaskScores;
import org.estafette.training.text.Json;
import org.junit.jupiter.api.Test;

final class JudgeTest {
  private static final Tokenizer BYTES = ChatFormats.tokenizer("qwen3");
  private static final AnswerParser PARSER = new AnswerParser(BYTES);
  private static final String OBJECT =
      "{\"name\": \"tide\", \"arguments\": {\"a\": 1, \"b\": \"P 0\"}}";
  private static final String CALL = "<tool_call>\n" + OBJECT + "\n</tool_call>";
  private static final Judge CALLS = new ToolCalls(PARSER.calls(), Set.of("tide"));

  private static Answer answer(String expected, String text) {
    int[] none = {};
    List<?> tools = List.of(Map.of("name", "search"));
    Question question = new Question("", none, none, "", List.of(), tools, List.of(), "", Map.of());
    return new Answer(
        question,
        PARSER.parse(none, BYTES.encode(expected)),
        PARSER.parse(none, BYTES.encode(text)),
        none,
        true);
  }

  private static TaskScore score(double... marks) {
    return new Marked(List.of(), marks).score(0);
  }

  /** Which of the texts are right, as in "110". */
  private static String marks(Judge judge, String expected, String... texts) {
    double[] marks =
        judge.mark(Stream.of(texts).map(text -> answer(expected, text)).toList(), _ -> {}).marks();
    return Arrays.stream(marks)
        .mapToObj(m -> String.valueOf((int) m))
        .collect(Collectors.joining());
  }

  private static double markIfCut(Judge judge, String expected, String text) {
    Answer whole = answer(expected, text);
    assertThat(marks(judge, expected, text)).isEqualTo("1");
    Answer cut =
        new Answer(whole.question(), whole.expected(), whole.written(), whole.tokens(), false);
    return judge.mark(List.of(cut), _ -> {}).marks()[0];
  }

  @Test
  void aCutShouldNeverMakeAnAnswerRight() {
    assertThat(List.of(Comparison.exact(), Comparison.json(), new SameNumber(), CALLS))
        .allMatch(judge -> markIfCut(judge, "12", "12") == 0);
    assertThat(markIfCut(new SameNumber(), "7", "Answer: 7. Ans")).isZero();
    assertThat(markIfCut(CALLS, CALL, CALL)).isZero();
    assertThat(markIfCut(Comparison.regex("^(\\d+)"), "12", "12")).isZero();
    assertThat(markIfCut(Comparison.regex("^(\\d+)"), "12", "12 and so")).isOne();
    assertThat(List.of("(\\d+)", "^12$", "12\\b", "12\\z", "12(?!5)", "^(?!.*sorry)"))
        .allMatch(pattern -> markIfCut(Comparison.regex(pattern), "12", "12") == 0);
    assertThat(List.of("12", "\\d+", ".*1.*", "1(?!5)"))
        .allMatch(pattern -> markIfCut(Comparison.regex(pattern), "", "12") == 1);
  }

  @Test
  void reasoningShouldNotBeCompared() {
    Judge exact = Comparison.exact();
    assertThat(marks(exact, "<think>a</think>\n\nYes", " Yes\n", "<think>b</think>Yes", "yes"))
        .isEqualTo("110");
    assertThat(marks(new SameNumber(), "7", "<think>It is 7", "<think>8</think>7")).isEqualTo("01");
  }

  @Test
  void theLastNumberShouldBeComparedByItsValue() {
    Judge number = new SameNumber();
    assertThat(marks(number, "2 * 600\n#### 1200", "$1,200.00.", "1.2e3", "1200 or 5", "-1200", ""))
        .isEqualTo("11000");
    assertThat(marks(number, "0.75", "3/4", "\\boxed{\\frac{6}{8}}", ".75", "1/4"))
        .isEqualTo("1110");
    assertThat(marks(number, "-4", "x = −4", "3-4")).isEqualTo("10");
    assertThat(number.lack(answer("none", ""))).startsWith("no number");
    assertThat(number.lack(answer("18 eggs in 3 days", ""))).startsWith("no number");
    assertThat(number.lack(answer("3:30", ""))).startsWith("no number");
    assertThat(marks(number, "50%", "50", "0.5", "1/2", "0.5 %", "5000%")).isEqualTo("11100");
  }

  @Test
  void jsonShouldBeComparedAsValues() {
    assertThat(
            marks(
                Comparison.json(),
                "{\"a\": [1, 20], \"b\": \"x\"}",
                "```json\n{\"b\":\"x\",\"a\":[1.0,2e1]}\n```",
                "{\"a\": [20, 1], \"b\": \"x\"}",
                "{\"a\": [1, 20], \"b\": \"x\"} and more",
                "{"))
        .isEqualTo("1000");
    assertThat(
            marks(
                Comparison.json(),
                "[1]",
                "```JSON\n[1]\n```",
                "~~~ jsonc\r\n[1]\r\n~~~",
                "````Json[1]````",
                "```\n[1]"))
        .isEqualTo("1110");
    assertThat(marks(Comparison.json(), "\"a b\"", "\"a b\"", "a b")).isEqualTo("10");
  }

  @Test
  void aPatternShouldBeFoundOrCaptureWhatIsExpected() {
    assertThat(marks(Comparison.regex("^SELECT"), "x", "SELECT 1", "I SELECT")).isEqualTo("10");
    Judge letter = Comparison.regex("Answer: ([A-D])");
    assertThat(marks(letter, "So. Answer: B", "Answer: B!", "Answer: C", "B")).isEqualTo("100");
    assertThat(marks(letter, "B", "Answer: A? Answer: B", "Answer: C")).isEqualTo("10");
  }

  @Test
  void aCallThatAServerWouldNotRunShouldBeWrong() {
    String reordered = CALL.replace("\"a\": 1, \"b\": \"P 0\"", "\"b\":\"P 0\",\"a\":1.0");
    assertThat(marks(CALLS, CALL, reordered, "I will call tide(a=1). " + CALL)).isEqualTo("11");
    for (String wrong :
        List.of(
            CALL.replace("P 0", "P0"),
            CALL.replace("tide", "ferry"),
            CALL + CALL,
            CALL + CALL.replace("}}", ""),
            CALL.replace("}}", "}}}"),
            CALL.replace('"', '\''),
            CALL.replace("arguments", "parameters"),
            "<tool_call>{\"name\": \"send\"}</tool_call>",
            "<think>" + CALL,
            OBJECT,
            "[search(q=\"a\")]")) {
      assertThat(marks(CALLS, CALL, wrong) + marks(CALLS, "Hello.", wrong))
          .as(wrong)
          .isEqualTo("00");
    }
  }

  @Test
  void wordsShouldNotBeTakenForACall() {
    assertThat(
            marks(
                CALLS,
                "No tool can.",
                "I did no research (it is known).",
                "A search (on the web) or search(es) may help.",
                "{\"name\": \"Tom\"}",
                "<think>" + CALL + "</think>No."))
        .isEqualTo("1111");
  }

  @Test
  void callsThatTheDataSpellsOutShouldBeReadInItsForm() {
    Judge calls = new ToolCalls(Optional.empty(), Set.of("tide"));
    assertThat(
            marks(
                calls,
                OBJECT,
                "Let me see. [{\"id\": \"9\", \"function\": " + OBJECT + "}]",
                "{\"parameters\": \"{\\\"b\\\":\\\"P 0\\\",\\\"a\\\":1}\", \"name\": \"tide\"}",
                OBJECT + OBJECT.replace("}}", ""),
                "That is done."))
        .isEqualTo("1100");
    String a = "<parameter=a>\n1\n</parameter>";
    String b = "<parameter=b>\nx\n</parameter>";
    String xml = "<function=tide>%s</function>";
    assertThat(marks(calls, xml.formatted(a + b), xml.formatted(b + a), xml.formatted(a)))
        .isEqualTo("10");
    assertThat(marks(calls, "tide{\"a\": 1, \"b\": 2}", "Well. tide{\"b\":2,\"a\":1}", "tide{}"))
        .isEqualTo("10");
  }

  @Test
  void aShareShouldHaveWilsonsIntervalAndRewardsThatOfTheirMean() {
    double[] marks = new double[100];
    assertThat(score(marks)).hasToString("0.0 % (0.0 % to 3.7 %)");
    Arrays.fill(marks, 0, 37, 1);
    assertThat(score(marks)).hasToString("37.0 % (28.2 % to 46.8 %)");
    TaskScore rewards = score(1, 3, Double.NaN);
    assertThat(rewards.answers()).isEqualTo(2);
    assertThat(rewards.high()).isCloseTo(2 + 1.96, within(1e-3));
    assertThat(ScoreWarnings.of(rewards)).singleElement().asString().contains("no score: 1 of 3");
  }

  @Test
  void minusInfinityShouldNeverRaiseAScore() throws IOException {
    double worst = Double.NEGATIVE_INFINITY;
    TaskScore share = score(1, worst, worst, worst);
    assertThat(share.value()).isEqualTo(0.25);
    assertThat(ScoreWarnings.of(share)).singleElement().asString().contains("-inf: 3 of 4");
    assertThat(score(-1, worst).value()).isLessThan(score(-1, -1000).value());
    TaskScores both = new TaskScores("f", score(worst), share, List.of(), null);
    assertThat(Json.LINES.readValue(Json.line(both), TaskScores.class).toString())
        .startsWith("-inf before, 25.0 %");
  }

  @Test
  void aShareBesideAMeanShouldBeShownAsAMean() throws IOException {
    assertThat(new TaskScores("f", score(0, 0.25), score(1, 1), List.of(), null).toString())
        .startsWith("0.125 (")
        .contains("before, 1.000 (")
        .doesNotContain("%");
  }
}
