package org.estafette.actor.score;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.actor.record.TaskScore;
import org.estafette.format.chat.Question;
import org.junit.jupiter.api.Test;

final class JudgeTest {
  private static Answer answer(String expected, String text) {
    Question question = new Question("", new int[0], new int[0], "", List.of(), Map.of());
    return new Answer(question, expected, text, new int[0], true);
  }

  /** Which of the texts are right, as in "110". */
  private static String marks(Judge judge, String expected, String... texts) {
    double[] marks = judge.marks(Stream.of(texts).map(text -> answer(expected, text)).toList());
    return Arrays.stream(marks)
        .mapToObj(m -> String.valueOf((int) m))
        .collect(Collectors.joining());
  }

  @Test
  void reasoningShouldNotBeCompared() {
    Judge exact = Comparison.exact();
    assertThat(marks(exact, "<think>a</think>\n\nYes", " Yes\n", "<think>b</think>Yes", "yes"))
        .isEqualTo("110");
    assertThat(marks(Comparison.number(), "7", "<think>It is 7", "<think>8</think>7"))
        .isEqualTo("01");
    // The prompt has opened the reasoning.
    assertThat(marks(Comparison.number(), "a</think>7", "It is 7", "8</think>7")).isEqualTo("01");
  }

  @Test
  void theLastNumberShouldBeComparedByItsValue() {
    Judge number = Comparison.number();
    assertThat(marks(number, "2 * 600\n#### 1200", "$1,200.00.", "1.2e3", "1200 or 5", "-1200", ""))
        .isEqualTo("11000");
    assertThat(marks(number, "0.75", "3/4", "\\boxed{\\frac{6}{8}}", ".75", "1/4"))
        .isEqualTo("1110");
    assertThat(marks(number, "-4", "x = −4", "3-4")).isEqualTo("10");
    assertThat(number.lack(answer("none", ""))).isEqualTo("no number");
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
  void callsShouldBeComparedByNameAndArgumentsInAnyForm() {
    Judge calls = new ToolCalls(Set.of("tide"));
    String call = "{\"name\": \"tide\", \"arguments\": {\"a\": 1, \"b\": \"P 0\"}}";
    assertThat(
            marks(
                calls,
                "<tool_call>\n" + call + "\n</tool_call>",
                "Let me see. [{\"id\": \"9\", \"function\": " + call + "}]",
                "{\"parameters\": \"{\\\"b\\\":\\\"P 0\\\",\\\"a\\\":1}\", \"name\": \"tide\"}",
                call.replace("P 0", "P0"),
                call.replace("tide", "ferry"),
                call + call,
                "That is done."))
        .isEqualTo("110000");
    assertThat(marks(calls, "No tool can.", "I like the tide.", call, "tide(a=1)"))
        .isEqualTo("100");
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
    assertThat(new Marked(List.of(), marks).score()).hasToString("0.0 % (0.0 % to 3.7 %)");
    Arrays.fill(marks, 0, 37, 1);
    assertThat(new Marked(List.of(), marks).score()).hasToString("37.0 % (28.2 % to 46.8 %)");
    TaskScore rewards = new Marked(List.of(), new double[] {1, 3, Double.NaN}).score();
    assertThat(rewards.answers()).isEqualTo(2);
    assertThat(rewards.high()).isCloseTo(2 + 1.96, within(1e-3));
  }
}
