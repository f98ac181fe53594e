package org.estafette.cli.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.tokenizer.Tokenizers;
import org.estafette.format.answer.AnswerParser;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.PretrainedModelsTest;
import org.junit.jupiter.api.Test;

final class ConversationTest {
  private static final Path MODEL = PretrainedModelsTest.folder("stories260K");

  /** The tokenizer's own end is {@code </s>}, token 2. */
  private static Tokenizer endingTurnsWith(String end) throws IOException {
    Map<String, byte[]> files = new HashMap<>(ModelFolder.open(MODEL).tokenizer().files());
    String template =
        "{% for m in messages %}{{ m.role }}: {{ m.content }}"
            + end
            + "{% endfor %}{% if add_generation_prompt %}assistant:{% endif %}";
    files.put("chat_template.jinja", template.getBytes(UTF_8));
    return Tokenizers.of(files);
  }

  @Test
  void anAnswerShouldStopAtTheTemplatesEndOfTurn() throws IOException {
    assertThat(new AnswerParser(endingTurnsWith("<s>")).stops()).containsExactlyInAnyOrder(1, 2);
    assertThat(new AnswerParser(endingTurnsWith(" \n<s>\n")).stops())
        .containsExactlyInAnyOrder(1, 2);
    assertThat(new AnswerParser(endingTurnsWith(" END ")).stops()).containsExactly(2);
  }

  @Test
  void aFullContextShouldLoseItsOldestTurnsButNotTheSystemMessage() throws IOException {
    Tokenizer tokenizer = endingTurnsWith(" | ");
    String third = "system: Be kind. | user: two | assistant: ok | user: three | assistant:";
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(printed, true, UTF_8);
    List<String> prompts = new ArrayList<>();
    new Conversation(tokenizer, "Be kind.", tokenizer.encode(third).length + 5, out)
        .run(
            new BufferedReader(new StringReader("\uFEFFone\r\n\r\ntwo\nthree")),
            out,
            false,
            prompt -> {
              prompts.add(tokenizer.decode(prompt).strip());
              return "ok";
            });
    assertThat(prompts)
        .containsExactly(
            "system: Be kind. | user: one | assistant:",
            "system: Be kind. | user: one | assistant: ok | user: two | assistant:",
            third);
    assertThat(printed.toString(UTF_8)).containsOnlyOnce("the context is full");
  }
}
