package org.estafette.format.answer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.algorithm.tokenizer.ChatMessage;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AnswerParserTest {
  private Tokenizer tokenizer;
  private AnswerParser parser;
  private int[] prompt;

  private void use(String template) {
    tokenizer = ChatFormats.tokenizer(template);
    parser = new AnswerParser(tokenizer);
    prompt = tokenizer.encode(tokenizer.chat(List.of(new ChatMessage("user", "?"))).orElseThrow());
  }

  private ParsedAnswer parse(String written) {
    return parser.parse(prompt, tokenizer.encode(written));
  }

  @ParameterizedTest
  @CsvSource({
    "gptoss, <|return|><|call|>",
    "gemma4_v5, <turn|><|tool_response>",
    "glm4moe, <|user|>",
    "phi3, <|end|>",
    "qwen3, <|im_end|>",
    "llama3_2, <|eot_id|>"
  })
  void onlyWhatClosesTheLastTurnShouldEndAnAnswer(String template, String stops) {
    use(template);
    assertThat(parser.stops())
        .hasSameElementsAs(IntStream.of(tokenizer.encode(stops + "</s>")).boxed().toList());
  }

  @ParameterizedTest
  @CsvSource({
    "gptoss, <|channel|>analysis<|message|>, <|end|><|start|>assistant<|channel|>final<|message|>",
    "gemma4_v5, '<|channel>thought\n', '\n<channel|>'",
    "qwen3, '<think>\n', '\n</think>\n\n'",
    "qwen3_5_think, '', '\n</think>\n\n'",
    "smollm2, <think>, </think>"
  })
  void reasoningShouldBeToldFromTheResult(String template, String open, String close) {
    use(template);
    String written = open + "In Perú." + close + "Lima <b>!";
    ParsedAnswer whole = parse(written);
    assertThat(whole.reasoning()).isEqualTo("In Perú.");
    assertThat(whole.result()).isEqualTo("Lima <b>!");
    assertThat(whole.reasoningOpen()).isFalse();
    assertThat(whole.content()).isEqualTo(close.contains("think") ? written : whole.result());

    ParsedAnswer cut = parse(open + "Lima");
    assertThat(cut.reasoningOpen()).isTrue();
    assertThat(cut.result()).isEmpty();

    AnswerStream stream = new AnswerStream(parser, prompt);
    String streamed =
        IntStream.of(tokenizer.encode(written))
            .mapToObj(stream::next)
            .collect(Collectors.joining());
    assertThat(streamed).isEqualTo(whole.whole()).doesNotContain("analysis", "final", "thought");
    assertThat(stream.end()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          qwen3; <tool_call> {"arguments": {"n": [1.0], "at": "P 0"}, "name": "tide"}</tool_call>
          llama3_2; {"name": "tide", "parameters": {"at": "P 0", "n": [1]}}
          gptoss; to=functions.tide<|channel|>commentary json<|message|>{"at": "P 0", "n": [1]}
          gptoss; <|channel|>commentary to=functions.tide <|constrain|>json<|message|>\
          {"at":"P 0","n":[1]}
          gemma4_v5; <|tool_call>call:tide{n:[1],at:<|"|>P 0<|"|>}<tool_call|>
          olmo3_instruct_v2; <function_calls>tide(at='P 0', n=[1,])</function_calls>
          glm4moe; <tool_call>tide<arg_key>at</arg_key><arg_value>P 0</arg_value>\
          <arg_key>n</arg_key><arg_value>[1]</arg_value></tool_call>
          qwen3_5_think; </think><tool_call><function=tide><parameter=at> P 0 </parameter>\
          <parameter=n>[1]</parameter></function></tool_call>
          """)
  void aCallShouldBeReadOnlyIfItIsWhole(String template, String written) {
    use(template);
    CallFormat format = parser.calls().orElseThrow();
    CallFormat.Calls read = format.read(parse(written), ToolSchemas.NONE);
    assertThat(read.calls())
        .containsExactly(new ToolCall("tide", JsonText.of(Map.of("at", "P 0", "n", List.of(1)))));
    assertThat(read.broken()).isFalse();
    int[] tokens = tokenizer.encode(written);
    for (int length = 0; length < tokens.length; length++) {
      ParsedAnswer cut = parser.parse(prompt, Arrays.copyOf(tokens, length));
      assertThat(format.read(cut, ToolSchemas.NONE).calls()).as(cut.whole()).isEmpty();
    }
  }

  @Test
  void anAnswerShouldCloseItsPromptsReasoningOnlyIfTheDataDoes() {
    use("qwen3_5_think");
    int[] bare = tokenizer.encode("Lima");
    assertThat(parser.parseLike(bare, prompt, bare).result()).isEqualTo("Lima");
    assertThat(parser.parseLike(tokenizer.encode("</think>Lima"), prompt, bare).result()).isEmpty();
  }

  @Test
  void anArgumentWithoutQuotesShouldHaveTheTypeOfItsSchema() {
    use("glm4moe");
    ParsedAnswer answer =
        parse("<tool_call>f<arg_key>v</arg_key><arg_value>1.10</arg_value></tool_call>");
    Object schema = Map.of("properties", Map.of("v", Map.of("type", "string")));
    ToolSchemas tools = new ToolSchemas(List.of(Map.of("name", "f", "parameters", schema)));
    assertThat(parser.calls().orElseThrow().read(answer, tools).calls().getFirst().arguments())
        .hasToString("{\"v\":\"1.10\"}");
  }
}
