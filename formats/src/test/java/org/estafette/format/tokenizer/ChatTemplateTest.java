package org.estafette.format.tokenizer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.tokenizer.ChatMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChatTemplateTest {
  private static final Clock CLOCK =
      Clock.fixed(Instant.parse("2026-06-05T12:00:00Z"), ZoneOffset.UTC);

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "raise_exception(), calls raise_exception without an argument (expected a message)",
        "strftime_now(), calls strftime_now without an argument (expected a format)",
        "raise_exception(message='no tools'), rejected the conversation: no tools",
        "raise_exception(strftime_now(format='%Y')), rejected the conversation: 2026"
      })
  void theFunctionsOfTransformersShouldNeedTheirArgumentByPositionOrName(
      String call, String message) {
    ChatTemplate template = new ChatTemplate("{{ " + call + " }}", Map.of(), CLOCK);
    assertThatThrownBy(() -> template.write(List.of(new ChatMessage("user", "Hi"))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void shouldWriteWhatPythonWrites() throws IOException {
    JsonNode cases =
        new ObjectMapper()
            .readTree(HuggingFaceTokenizerTest.resources("chat-templates.json").toFile());
    assertThat(cases).isNotEmpty();
    for (JsonNode one : cases) {
      List<ChatMessage> conversation = new ArrayList<>();
      one.get("messages")
          .forEach(m ->
              conversation.add(new ChatMessage(m.get("role").asText(), m.get("content").asText())));
      String expected = one.get("expected").asText();
      String template = one.get("template").asText();
      if (expected.startsWith("ERROR ")) {
        assertThatThrownBy(() -> write(template, conversation))
            .hasMessageContaining(expected.substring(6));
      } else {
        assertThat(write(template, conversation)).as(template).isEqualTo(expected);
      }
    }
  }

  @Test
  void shouldWriteWhatTransformersWritesForEachConstruct() throws IOException {
    ObjectMapper json = new ObjectMapper();
    JsonNode file = json.readTree(HuggingFaceTokenizerTest.resources("jinja.json").toFile());
    List<Map<String, Object>> messages =
        json.convertValue(file.get("messages"), new TypeReference<>() {});
    Map<String, Object> variables =
        json.convertValue(file.get("variables"), new TypeReference<>() {});
    assertThat(file.get("cases"))
        .isNotEmpty()
        .allSatisfy(one ->
            assertThat(
                    new ChatTemplate(one.get("template").asText(), Map.of(), CLOCK)
                        .write(messages, variables))
                .isEqualTo(one.get("expected").asText()));
  }

  @Test
  void toolsAndDocumentsShouldBeNoneUnlessGiven() {
    assertThat(write("{{ tools is not none }} {{ documents }}", List.of())).isEqualTo("False None");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '^',
      value = {
        "{% if x %}a          ^ expected one of",
        "{% endif %}          ^ unknown tag: endif",
        "a {{ 'b              ^ unclosed tag",
        "{{ x.y.z }}          ^ x is undefined",
        "{{ 'a' | shout }}    ^ unknown filter: shout",
        "{% include 'b' %}    ^ unknown tag: include",
        "{{ messages() }}     ^ cannot be called",
        "{{ messages + 1 }}   ^ expects a number",
        "{{ 'ab'[::0] }}      ^ a slice step other than 0",
        "{{ range(1, 5, 0) }} ^ a range step other than 0",
        "{{ range(100001) | length }} ^ a range of more than 100000",
        "{{ [1] | join(sep=1) }} ^ join with the argument sep",
        "{{ 'a'.startswith('a', 1) }} ^ startswith with 2 arguments",
        "{{ 'a'.zfill(3) }}   ^ zfill()",
        "{{ '%05d' % 1 }}     ^ the format %05d",
        "{{ strftime_now('%U') }} ^ %U in a date",
        "{{ x | tojson }}     ^ x is undefined",
        "{{ [1] | select | length }} ^ without | list",
        "{{ 1 / 0 }}          ^ a divisor other than 0",
        "{{ 2 ** 64 }}        ^ more than 64 bits",
        "{% set a, b = [1, 2, 3] %} ^ values for a, b",
        "{% for a in [] recursive %}{% endfor %} ^ recursive",
        "{% macro m() %}{{ kwargs }}{% endmacro %} ^ kwargs",
        "{% macro m() %}{% endmacro %}{{ m(1) }} ^ m with 1 arguments",
        "{% macro m() %}{{ m() }}{% endmacro %}{{ m() }} ^ calls itself without end",
      })
  void shouldSayWhatIsWrong(String template, String message) {
    assertThatThrownBy(() -> write(template, List.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void shouldKeepTheTypeOfAnAbsoluteValue() {
    assertThat(write("{{ (1 - 4) | abs }} {{ (1 - 2.5) | abs }}", List.of())).isEqualTo("3 1.5");
  }

  private static String write(String template, List<ChatMessage> conversation) {
    return new ChatTemplate(template, Map.of("bos_token", "<s>", "eos_token", "</s>"), CLOCK)
        .write(conversation);
  }
}
