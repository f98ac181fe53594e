package org.estafette.format.data.chat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.tokenizer.ChatMessage;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.tokenizer.Tokenizers;
import org.estafette.format.data.ChatFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Chats become examples. The expected tokens are those of transformers: see chats/make.py. */
@ParameterizedClass(name = "data.reading = {0}")
@ValueSource(strings = {ChatFolder.VERBATIM, ""})
class ChatDataTest extends ChatFolder {
  private static final ObjectMapper JSON = new ObjectMapper();

  @Parameter String reading = "";

  @Override
  public String reading() {
    return reading;
  }

  @Test
  void aLimitShouldKeepRecordsFromAllParts() throws IOException {
    Path file = json("a.jsonl", ONE.repeat(150) + ONE.replace("'Q'", "'Z'").repeat(50));
    List<String> kept = marked(file, "max-bytes", "3000");
    assertThat(data.notices).anyMatch(line -> line.contains("of 200 records, from all parts"));
    assertThat(kept).hasSizeBetween(30, 50);
    assertThat(kept.stream().filter(chat -> chat.contains("Z"))).hasSizeBetween(7, 13);
    assertThatThrownBy(() -> marked(file, "max-bytes", "50"))
        .hasMessageContaining("max-bytes = 50");
  }

  @Test
  void shouldRefuseAFewChatsBesideDataThatCannotBeRead() throws IOException {
    json("sample.jsonl", ONE.repeat(3));
    data.write("train.pkl", new byte[100_000]);
    assertThatThrownBy(() -> marked(data.path)).hasMessageContaining("would be skipped: train.pkl");
  }

  @Test
  void realTemplatesShouldGiveTheTokensOfTransformersAndCountEachAnswerThroughItsEnd()
      throws IOException {
    for (JsonNode expected : JSON.readTree(CHATS.resolve("expected.json").toFile())) {
      String name = expected.get("template").asText();
      if (reading.isEmpty() && name.equals("qwen3.jinja")) {
        continue; // It rewrites earlier answers, which ServedAnswersTest covers.
      }
      List<Example> examples =
          measured(
              CHATS.resolve("chats.jsonl"),
              "chat-template",
              template(name),
              "chat-date",
              "2026-03-31");
      List<String> answers = new ArrayList<>();
      for (int i = 0; i < examples.size(); i++) {
        Example example = examples.get(i);
        assertThat(example.tokens(0, example.length()))
            .as(name)
            .isEqualTo(JSON.convertValue(expected.get("tokens").get(i), int[].class));
        if (expected.hasNonNull("masks")) {
          assertThat(
                  IntStream.range(0, example.length())
                      .map(t -> example.counts(t) ? 1 : 0)
                      .toArray())
              .as(name)
              .isEqualTo(JSON.convertValue(expected.get("masks").get(i), int[].class));
        }
        int[] counted =
            IntStream.range(0, example.length())
                .filter(example::counts)
                .map(example::token)
                .toArray();
        answers.add(tokenizer.spelled(counted).replace(expected.get("end").asText(), "$"));
      }
      if (!expected.hasNonNull("masks")) {
        String last = name.startsWith("qwen3") ? "<think>\n\n</think>\n\n" : "";
        String space = name.startsWith("mistral") ? " " : "";
        assertThat(answers)
            .as(name)
            .containsExactly(
                last + space + "Héllo$",
                space + "2$" + space + "It is\n4.$",
                space + "a$" + last + space + "a$");
      }
    }
  }

  @Test
  void tablesShouldGiveTheSameExamplesAsJsonLines() {
    List<String> expected = marked(CHATS.resolve("chats.jsonl"));
    assertThat(marked(CHATS.resolve("chats.parquet"))).isEqualTo(expected);
    assertThat(marked(CHATS.resolve("chats.arrow"))).isEqualTo(expected);
    assertThat(data.notices).contains("chats     unused fields: \"id\"");
  }

  @Test
  void everyShapeShouldGiveTheSameChat() throws IOException {
    String shapes =
        ONE
            + """
            {'conversations':[{'from':'human','value':'Q'},{'from':'gpt','value':'A'}]}
            {'instruction':'Q','input':'','output':'A'}
            {'prompt':'Q','completion':'A'}
            {'prompt':[{'role':'user','content':[{'type':'text','text':'Q'}]}],
             'completion':[{'role':'assistant','content':'A'}]}
            """;
    assertThat(marked(json("a.jsonl", "\uFEFF" + shapes))).hasSize(5).containsOnly(PLAIN);
    String cell = JSON.readTree(ONE.replace('\'', '"')).get("messages").toString();
    Path csv = data.write("a.csv", "id;messages\r\n1;\"" + cell.replace("\"", "\"\"") + "\"\r\n");
    assertThat(marked(csv)).containsExactly(PLAIN);
    Path other = json("b.jsonl", "{'question':'Q','answer':'A'}");
    assertThatThrownBy(() -> marked(other))
        .hasMessageContaining("--fields prompt=question,completion=answer");
    assertThat(marked(other, "fields", "prompt=question,completion=answer")).containsExactly(PLAIN);
  }

  @Test
  void plainCompletionsShouldGetTheTemplateUnlessNoneIsChosen() throws IOException {
    Path file = json("a.jsonl", "{'prompt':'Q','completion':'A'}");
    assertThat(marked(file)).containsExactly(PLAIN);
    assertThat(marked(file, "chat-template", "none")).containsExactly("Q[A</s>]");
    assertThat(marked(file, "chat-template", "none", "fields", "prompt"))
        .containsExactly("Q[A</s>]");
    Path messages = json("b.jsonl", ONE);
    assertThatThrownBy(() -> marked(messages, "chat-template", "none"))
        .hasMessageContaining("line 1: the record needs a chat template");
  }

  /** As those of OLMo 2, Granite and SmolLM3 do, in this order. */
  @Test
  void templatesMayTreatTheLastTurnApartPromptInTheirLoopOrMarkTheHeader() throws IOException {
    Path file =
        json("a.jsonl", "{'instruction':'Q','output':'A','history':[['q</s>','']],'system':'S'}");
    String header = "{% for m in messages %}{{ m.role + ':' + m.content }}";
    String end = "{% if loop.last and add_generation_prompt %}assistant:{% endif %}{% endfor %}";
    String onlyAnswers =
        "{% if m.role == 'assistant' %}{{ eos_token }}{{ '' if loop.last else ';' }}"
            + "{% else %};{% endif %}";
    assertThat(marked(file, "chat-template", header + onlyAnswers + end))
        .containsExactly("system:S;user:q</s>;assistant:[</s>];user:Q;assistant:[A</s>]");
    assertThat(String.join("\n", data.notices))
        .containsPattern("chats with an empty answer.*: 1")
        .containsPattern("chats with </s> in a message.*: 1");
    assertThat(marked(file, "chat-template", header + "{{ eos_token }};" + end))
        .containsExactly(
            "system:S</s>;user:q</s></s>;assistant:[</s>];user:Q</s>;assistant:[A</s>];");
    String marking =
        "{% for m in messages %}{% if m.role == 'assistant' %}{% generation %}"
            + "assistant:{{ m.content + eos_token }};{% endgeneration %}"
            + "{% else %}{{ m.content }};{% endif %}";
    assertThat(marked(file, "chat-template", marking + end))
        .containsExactly("S;q</s>;[assistant:</s>;]Q;[assistant:A</s>;]");
  }

  @Test
  void compressedShardsWithBlankLinesAndNullsShouldGiveTheSameChats() throws IOException {
    String records =
        """
        \uFEFF{'messages':[{'role':'user','content':'Q','tool_calls':null,'weight':null},
         {'role':'assistant','content':'A','tool_calls':[],'weight':1.0}],'prompt':null,'tools':null}

        {'messages':null,'prompt':'Q','completion':'A','system':NaN,'tools':NaN}
        """;
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(records.replace('\'', '"').replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8));
    }
    data.write("set/train-00000-of-00002.jsonl.gz", packed.toByteArray());
    Path shard = data.write("set/train-00001-of-00002.jsonl.gz", packed.toByteArray());
    assertThat(marked(data.path.resolve("set"))).hasSize(4).containsOnly(PLAIN);
    assertThat(marked(shard)).hasSize(2);
    Path gap = json("a.jsonl", ONE + "\n{'prompt':'Q','completion':NaN}");
    assertThatThrownBy(() -> marked(gap))
        .hasMessageContaining("completion is empty in 1 row (expected a value): line 3");
  }

  @Test
  void aFewChatsShouldLeaveOneForValidation() throws IOException {
    for (int count : new int[] {2, 5}) {
      Path file = json("a.jsonl", ONE.repeat(count));
      Examples examples = ((ExampleDataset) open(file, false, 100)).examples();
      assertThat(examples.training()).hasSize(count - 1);
      assertThat(examples.validation()).hasSize(1);
    }
    Path one = json("a.jsonl", ONE);
    assertThatThrownBy(() -> open(one, false, 100)).hasMessageContaining("only one example");
  }

  @Test
  void namedFieldsShouldNotKeepOtherDataFromBeingMeasured() throws IOException {
    Path file = json("a.jsonl", "{'question':'Q','answer':'A'}");
    String heldOut = json("b.jsonl", ONE + ONE).toString();
    String fields = "prompt=question,completion=answer";
    Dataset both = open(file, false, 100, "fields", fields, "validation", heldOut);
    assertThat(((ExampleDataset) both).examples().validation()).hasSize(2);
    assertThat(data.notices).anyMatch(line -> line.endsWith("read by the usual names: 2"));
    Path text = data.write("c.txt", "Once upon a time.\n".repeat(20));
    assertThat(data.measure(text, "fields", fields)).isNotInstanceOf(ExampleDataset.class);
  }

  @Test
  void preferencesShouldBecomePairs() throws IOException {
    Path file =
        json(
            "a.jsonl",
            """
            {'prompt':'Q','chosen':'A','rejected':'B'}
            {'chosen':'It is red','rejected':'It is blue'}
            {'prompt':'Q','chosen':[{'role':'user','content':'Q'},{'role':'assistant','content':'A'}],
             'rejected':[{'role':'user','content':'Q'},{'role':'assistant','content':'B'}]}
            """);
    if (reading.isEmpty()) {
      assertThatThrownBy(() -> marked(file))
          .hasMessageContaining("line 3: this record needs the chat template, unlike those before");
      return;
    }
    assertThat(marked(file))
        .containsExactly(
            "Q[A</s>]",
            "Q[B</s>]",
            "It is[ red</s>]",
            "It is[ blue</s>]",
            PLAIN,
            PLAIN.replace("[A", "[B"));
    Examples split = ((ExampleDataset) open(file, false, 100)).examples();
    assertThat(split.paired()).isTrue();
    assertThat(split.validation()).hasSize(2);
  }

  @Test
  void toolCallsShouldCountButNeitherTheirResultsNorTurnsWithoutWeight() throws IOException {
    Path file =
        json(
            "a.jsonl",
            """
            {'tools':[{'name':'f'}],'messages':[{'role':'user','content':'Q'},
             {'role':'assistant','content':'bad','weight':0},{'role':'user','content':'Q'},
             {'role':'assistant','content':null,'tool_calls':[{'function':{'name':'f','arguments':{'x':1}}}]},
             {'role':'tool','content':'result'},{'role':'assistant','content':'A'}]}
            """);
    assertThat(marked(file, "chat-template", template("qwen2_5.jinja")).getFirst())
        .contains("assistant\nbad<|im_end|>\n", "assistant\n[A<|im_end|>]\n")
        .contains(
            "[<tool_call>\n{\"name\": \"f\", \"arguments\": {\"x\": 1}}\n</tool_call><|im_end|>]");
    marked(file, "chat-template", template("phi3.jinja"));
    assertThat(data.notices)
        .contains(
            "caution   the chat template leaves out \"tool turns\", \"tool_calls\", \"tools\"");
  }

  @Test
  void badRecordsShouldBeNamedAndUselessOnesCounted() throws IOException {
    Path bad = json("bad.jsonl", ONE + ONE + ONE.replace("assistant", "asistant"));
    assertThatThrownBy(() -> marked(bad))
        .hasMessageContaining("bad.jsonl: line 3: a message has the role \"asistant\"");
    Path file =
        json(
            "a.jsonl",
            ONE
                + ONE.replace("'A'", "'" + "A".repeat(5000) + "'")
                + ONE.replace("'Q'", "'" + "Q".repeat(50) + "'")
                + ONE.replace("assistant", "user"));
    assertThat(((ExampleDataset) open(file, true, 30)).examples().validation())
        .extracting(Example::length)
        .containsExactly(22, 30);
    assertThat(String.join("\n", data.notices))
        .containsPattern("cut 1 of 4 examples to the context of 30 .*line 2")
        .containsPattern("left out 1 of 4 examples whose answer begins beyond .*line 3")
        .containsPattern("left out 1 of 4 examples with nothing to learn.*line 4");
  }

  @Test
  void splitsShouldBeUsedAndRecordsWithATextStayText() throws IOException {
    json("set/train.jsonl", ONE.repeat(5));
    json("set/validation.jsonl", ONE.repeat(2));
    json("set/test.jsonl", ONE);
    Examples examples = ((ExampleDataset) open(data.path.resolve("set"), false, 100)).examples();
    assertThat(examples.training()).hasSize(5);
    assertThat(examples.validation()).hasSize(2);
    assertThat(data.notices).contains("files     leaving out the test data test.jsonl");
    StringBuilder records = new StringBuilder();
    for (int i = 0; i < 200; i++) {
      records.append("{'instruction':'Q','output':'A','text':'Q and A ").append(i).append("'}\n");
    }
    Path both = json("both.jsonl", records.toString());
    assertThat(data.open(both)).isNotInstanceOf(ExampleDataset.class);
    assertThat(data.notices).anyMatch(line -> line.endsWith("--fields instruction,output"));
  }

  @Test
  void theSavedTokenizerShouldHaveTheTemplateAndStopAtTheEndOfATurn() throws IOException {
    Path file = json("a.jsonl", ONE);
    List<ChatMessage> question = List.of(new ChatMessage("user", "Q"));
    Dataset bytes = data.open(file, true, 1, 100);
    assertThat(Tokenizers.of(bytes.tokenizer().files()).chat(question))
        .contains("User:\nQ\n\nAssistant:\n");
    Example example = ((ExampleDataset) bytes).examples().validation().getFirst();
    assertThat(example.tokens(example.length() - 2, example.length())).containsExactly('A', 0);
    Dataset given = open(file, true, 1000, "chat-template", template("smollm2.jinja"));
    Tokenizer saved = Tokenizers.of(given.tokenizer().files());
    assertThat(saved.chat(question).orElseThrow()).endsWith("<|im_start|>assistant\n");
    assertThat(saved.stops()).contains(saved.encode("<|im_end|>")[0]);
  }
}
