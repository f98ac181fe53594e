package org.estafette.actor.tokenizer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
