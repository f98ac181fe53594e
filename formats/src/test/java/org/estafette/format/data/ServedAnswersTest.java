package org.estafette.format.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.junit.jupiter.api.Test;

/**
 * A model learns what it will be asked to write, and nothing against its marks. The lines with
 * {@link #formerly} hold the tokens of runs that began with the first rules.
 */
class ServedAnswersTest extends ChatFolder {
  private static final String TEMPLATE = "chat-template";
  private static final String CALL =
      """
      {'messages':[{'role':'user','content':'Q'},{'role':'assistant','content':null,'tool_calls':
       [{'id':'1','type':'function','function':{'name':'f','arguments':ARGUMENTS}}]},
       {'role':'tool','tool_call_id':'1','name':'f','content':'r'},{'role':'assistant','content':'A'}]}
      """;
  private static final String REASONED =
      """
      {'messages':[{'role':'user','content':'Q'},
       {'role':'assistant','content':'A','reasoning_content':'first'},{'role':'user','content':'R'},
       {'role':'assistant','content':'B','reasoning_content':'second'}]}
      """;
  private static final String PAIR = "{'prompt':'Q','chosen':'A','rejected':'B'}\n";

  /** As DeepSeek-R1's; PROMPT stands for what it adds to the header of an answer. */
  private static final String STRIPS_THINKING =
      "{% for m in messages %}{{ m.role + ':' + m.content.split('</think>')[-1] + eos_token }}"
          + "{% endfor %}{% if add_generation_prompt %}assistant:PROMPT{% endif %}";

  @Test
  void argumentsShouldGiveTheSameTokensAsATextAndAsAnObject() throws IOException {
    Path text = json("a.jsonl", CALL.replace("ARGUMENTS", "'{\\'x\\':1}'"));
    Path object = json("b.jsonl", CALL.replace("ARGUMENTS", "{'x':1}"));
    String copying =
        "{% for m in messages %}{{ m.role + ':' + m.content }}{% for c in m.tool_calls or [] %}"
            + "{{ c.function.arguments }}{% endfor %}{{ eos_token }}{% endfor %}"
            + "{% if add_generation_prompt %}assistant:{% endif %}";
    for (String template :
        List.of(template("qwen2_5.jinja"), template("llama3_2.jinja"), copying)) {
      assertThat(marked(text, TEMPLATE, template))
          .isEqualTo(marked(object, TEMPLATE, template))
          .allMatch(example -> example.contains("{\"x\": 1}"));
      assertThat(data.notices).noneMatch(line -> line.contains("leaves out"));
    }
    assertThat(formerly(text, template("qwen2_5.jinja")).getFirst()).contains("\"{\\\"x\\\":1}\"");
    Path broken = json("c.jsonl", CALL.replace("ARGUMENTS", "'{x'"));
    assertThatThrownBy(() -> marked(broken)).hasMessageContaining("\"{x\" as arguments");
  }

  @Test
  void thinkingShouldBeLearnedWhereTheTemplateStripsIt() throws IOException {
    String opening = STRIPS_THINKING.replace("PROMPT", "<think>\n");
    Path inline = json("a.jsonl", ONE.replace("'A'", "'<think>\\nhm\\n</think>\\n\\nA'"));
    Path field = json("b.jsonl", ONE.replace("'A'", "'A','reasoning':'hm'"));
    for (Path file : List.of(inline, field)) {
      assertThat(marked(file, TEMPLATE, opening))
          .containsExactly("user:Q</s>assistant:<think>\n[hm\n</think>\n\nA</s>]");
      assertThat(marked(file, TEMPLATE, STRIPS_THINKING.replace("PROMPT", "")))
          .containsExactly("user:Q</s>assistant:[<think>\nhm\n</think>\n\nA</s>]");
    }
    assertThat(marked(json("c.jsonl", ONE), TEMPLATE, opening))
        .containsExactly("user:Q</s>assistant:<think>\n[\n</think>\n\nA</s>]");
    String withPlace =
        "{% for m in messages %}{{ m.role + ':' }}{% if m.role == 'assistant' %}"
            + "({{ m.reasoning_content }}){% endif %}{{ m.content + eos_token }}{% endfor %}"
            + "{% if add_generation_prompt %}assistant:{% endif %}";
    assertThat(marked(inline, TEMPLATE, withPlace))
        .containsExactly("user:Q</s>assistant:[(hm)A</s>]");
    assertThat(formerly(inline, opening)).containsExactly("user:Q</s>assistant:[\n\nA</s>]");
    marked(field, TEMPLATE, template("smollm2.jinja"));
    assertThat(data.notices).contains("caution   the chat template leaves out \"reasoning\"");
  }

  @Test
  void eachAnswerShouldFollowItsOwnPromptWhereTheTemplateRewritesThePast() throws IOException {
    String qwen = template("qwen3.jinja");
    String asked = "<|im_start|>user\nQ<|im_end|>\n<|im_start|>assistant\n";
    Path file = json("a.jsonl", REASONED);
    assertThat(marked(file, TEMPLATE, qwen))
        .containsExactly(
            asked + "[<think>\nfirst\n</think>\n\nA<|im_end|>]\n",
            asked
                + "A<|im_end|>\n"
                + asked.replace('Q', 'R')
                + "[<think>\nsecond\n</think>\n\nB<|im_end|>]\n");
    assertThat(data.notices).noneMatch(line -> line.startsWith("caution"));
    assertThat(formerly(file, qwen)).singleElement().asString().doesNotContain("first");

    // Between two questions, Qwen3 keeps the reasoning.
    String call = CALL.replace("ARGUMENTS", "{}").replace("null", "null,'reasoning':'hm'");
    assertThat(marked(json("b.jsonl", call), TEMPLATE, qwen)).hasSize(1);
  }

  /** As GLM does, which closes the block without opening it if there is no reasoning. */
  @Test
  void aToolsResultShouldNotCountWhereOnlyAnEarlierAnswerHasThePromptsHeader() throws IOException {
    String template =
        "{% for m in messages %}{{ m.role }}:{% if m.role == 'assistant' %}"
            + "{{ '<think>' + m.reasoning_content if m.reasoning_content }}</think>"
            + "{{ m.tool_calls[0].function.name if m.tool_calls }}{% endif %}"
            + "{{ m.content + eos_token }}{% endfor %}"
            + "{% if add_generation_prompt %}assistant:<think>{% endif %}";
    Path file =
        json("a.jsonl", CALL.replace("ARGUMENTS", "{}").replace("null", "null,'reasoning':'hm'"));
    assertThat(marked(file, TEMPLATE, template))
        .containsExactly(
            "user:Q</s>assistant:<think>[hm</think>f</s>]tool:r</s>assistant:<think>[</think>A</s>]");
    String closing = template.replace("<think>{% endif %}", "<think></think>{% endif %}");
    assertThat(
            marked(json("b.jsonl", ONE.replace("'A'", "'A','reasoning':'hm'")), TEMPLATE, closing))
        .singleElement()
        .asString()
        .containsOnlyOnce("</think>");
  }

  @Test
  void aCallThatTheTemplateDropsShouldNotBeLearnedAsAnEmptyAnswer() throws IOException {
    Path file = json("a.jsonl", CALL.replace("ARGUMENTS", "{}").replace("null", "'See'"));
    assertThat(marked(file, TEMPLATE, template("smollm2.jinja")).getFirst())
        .contains("assistant\nSee<|im_end|>", "[A<|im_end|>]");
    marked(file, TEMPLATE, template("llama3_2.jinja"));
    assertThat(data.notices)
        .contains("caution   the chat template leaves out \"text beside tool_calls\"");
  }

  @Test
  void theExamplesOfOneChatShouldBeHeldOutTogether() throws IOException {
    StringBuilder chats = new StringBuilder();
    for (int i = 0; i < 10; i++) {
      chats.append(REASONED.replace("'Q'", "'" + i + "'"));
    }
    Path file = json("a.jsonl", chats.toString());
    Examples split =
        ((ExampleDataset) open(file, false, 500, TEMPLATE, template("qwen3.jinja"))).examples();
    assertThat(split.validation()).hasSize(2);
    assertThat(split.validation().getLast().tokens(0, 12))
        .isEqualTo(split.validation().getFirst().tokens(0, 12));
  }

  @Test
  void aSystemTextShouldBeInThePromptOrBeMissedInAnyScript() throws IOException {
    Path file = json("a.jsonl", ONE.replace("[{", "[{'role':'system','content':'Да'},{"));
    String template =
        "{% for m in messages if m.role != 'system' %}{% if m.role == 'user' %}(INST)"
            + "{{ messages[0].content if WHEN }}{{ m.content }}(/INST)"
            + "{% else %}{{ m.content + eos_token }}{% endif %}{% endfor %}";
    List<String> nemo = marked(file, TEMPLATE, template.replace("WHEN", "loop.last"));
    assertThat(nemo.getFirst()).matches("\\(INST\\).+Q\\(/INST\\)\\[A</s>]");
    assertThat(data.notices).noneMatch(line -> line.startsWith("caution"));
    marked(file, TEMPLATE, template.replace("WHEN", "false"));
    assertThat(data.notices).contains("caution   the chat template leaves out \"system turns\"");
  }

  @Test
  void theEndOfATurnShouldCountWhereAGenerationBlockStopsBeforeIt() throws IOException {
    String template =
        "{% for m in messages %}{% if m.role == 'user' %}{{ m.content }}{% else %}"
            + "{% generation %}{{ m.content }}{% endgeneration %}{% endif %}{{ eos_token }}"
            + "{% endfor %}";
    Path file = json("a.jsonl", ONE);
    assertThat(marked(file, TEMPLATE, template)).containsExactly("Q</s>[A</s>]");
    assertThat(formerly(file, template)).containsExactly("Q</s>[A]</s>");
  }

  @Test
  void marksOfMessagesPartsAndRecordsShouldBeHonouredOrRefused() throws IOException {
    for (String mark : List.of("'loss_weight':0.0", "'loss':false", "'masked':true")) {
      Path file = json("a.jsonl", REASONED.replace("'reasoning_content':'first'", mark));
      assertThat(marked(file).getFirst()).contains("Assistant:\nA</s>", "[B</s>]");
      assertThat(formerly(file, "").getFirst()).contains("[A</s>]");
    }
    String parts = "[{'type':'text','text':'a ','train':X},{'type':'text','text':'b','train':Y}]";
    String chat = ONE.replace("'A'", parts);
    Path file =
        json(
            "b.jsonl",
            chat.replace("X", "false").replace("Y", "true")
                + chat.replace("X", "true").replace("Y", "false"));
    assertThat(marked(file))
        .containsExactly(PLAIN.replace("[A", "a[ b"), PLAIN.replace("[A</s>]", "[a] b</s>"));
    Path half = json("c.jsonl", ONE.replace("'A'", "'A','loss_weight':0.5"));
    assertThatThrownBy(() -> marked(half)).hasMessageContaining("0.5 as loss_weight");

    String thought = "[{'type':'thinking','thinking':'hm','train':false}]";
    Path reasoned = json("f.jsonl", ONE.replace("'A'", thought));
    assertThatThrownBy(() -> marked(reasoned)).hasMessageContaining("marks reasoning or a call");
    String records = ONE.replace("]}", "],'loss_weight':0}") + ONE.replace("]}", "],'weight':0.2}");
    assertThat(marked(json("g.jsonl", records))).hasSize(1);
    assertThat(data.notices).anyMatch(line -> line.contains("whatever they have in \"weight\""));

    Path labelled = data.write("d.csv", "prompt,completion,label\nQ,B,False\nQ,A,True\n");
    assertThat(marked(labelled)).containsExactly(PLAIN);
    assertThat(data.notices).anyMatch(line -> line.endsWith("marks them as bad: 1"));
    assertThat(formerly(labelled, "")).hasSize(2);
    Path numbered = data.write("e.csv", "prompt,completion,label\nQ,B,0\nQ,A,1\n");
    assertThat(marked(numbered)).hasSize(2);
    assertThat(data.notices).anyMatch(line -> line.endsWith("add --fields label: 1"));
    assertThat(marked(numbered, "fields", "label")).containsExactly(PLAIN);
  }

  @Test
  void preferencesShouldKeepTheirQuestionAndHaveOneFormat() throws IOException {
    Path question =
        json("a.jsonl", "{'system':'','question':'Q','chosen':'It is A','rejected':'It is B'}");
    assertThat(marked(question))
        .containsExactly(PLAIN.replace("[A", "[It is A"), PLAIN.replace("[A", "[It is B"));
    assertThat(formerly(question, "")).containsExactly("It is[ A</s>]", "It is[ B</s>]");
    Path some =
        json("b.jsonl", PAIR.replace("{", "{'system':'',") + PAIR.replace("{", "{'system':'S',"));
    assertThat(marked(some)).hasSize(4).allMatch(example -> example.contains("Assistant:"));
    assertThat(formerly(some, "")).contains("Q[A</s>]");
  }

  @Test
  void preferencesShouldGetAChatModelsTemplateUnlessTheyAreFormatted() throws IOException {
    for (String name : List.of("tokenizer.json", "tokenizer_config.json")) {
      data.write("model/" + name, Files.readAllBytes(CHATS.resolve("tokenizer").resolve(name)));
    }
    String model =
        data.write("model/chat_template.jinja", template("qwen2_5.jinja")).getParent().toString();
    Path file = json("a.jsonl", PAIR);
    assertThat(marked(file, "tokenizer", model).getFirst()).endsWith("assistant\n[A<|im_end|>\n]");
    assertThat(marked(file, "tokenizer", model, "reading", VERBATIM)).contains("Q[A</s>]");
    Path formatted = json("b.jsonl", PAIR.replace("'Q'", "'<|im_start|>Q'"));
    assertThat(marked(formatted, "tokenizer", model)).contains("<|im_start|>Q[A</s>]");
  }

  @Test
  void aPairThatIsCutBeforeItDiffersShouldBeLeftOut() throws IOException {
    String start = "x".repeat(50);
    Path file =
        json("a.jsonl", PAIR + PAIR.replace("'A", "'" + start + "A").replace("'B", "'" + start));
    assertThat(((ExampleDataset) open(file, true, 30)).examples().validation()).hasSize(2);
    assertThat(data.notices).anyMatch(line -> line.contains("1 of 2 examples whose two answers"));
    assertThat(((ExampleDataset) open(file, true, 30, "reading", VERBATIM)).examples().validation())
        .hasSize(4);
  }

  @Test
  void copiesOfTrainingChatsShouldNotPassForHeldOut() throws IOException {
    String heldOut = json("b.jsonl", ONE + ONE.replace('A', 'C')).toString();
    open(json("a.jsonl", ONE + ONE.replace('A', 'B')), false, 100, "validation", heldOut);
    assertThat(data.notices).anyMatch(line -> line.contains("1 of 2 validation examples are also"));
  }

  private List<String> formerly(Path file, String template) {
    return marked(file, TEMPLATE, template, "reading", VERBATIM);
  }
}
