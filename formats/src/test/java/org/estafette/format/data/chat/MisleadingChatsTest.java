package org.estafette.format.data.chat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.format.data.ChatFolder;
import org.junit.jupiter.api.Test;

/** Chats that would teach the wrong thing, or flatter the validation. */
final class MisleadingChatsTest extends ChatFolder {
  private static final String CALL =
      "{'messages':[{'role':'user','content':'Q'},{'role':'assistant','content':null,"
          + "'tool_calls':[{'function':{'name':'f','arguments':{}}}]},"
          + "{'role':'tool','content':'r'},{'role':'assistant','content':'A'}]}\n";
  private static final String TEMPLATE = "chat-template";

  private Examples trained(Path file, String... options) {
    return ((ExampleDataset) open(file, false, 2000, options)).examples();
  }

  private static String chats(int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(i -> ONE.replace("'Q'", "'Q" + i + "'"))
        .collect(Collectors.joining());
  }

  @Test
  void callsThatTheTemplateDropsShouldMakeABadRecord() throws IOException {
    Path file = json("a.jsonl", chats(0, 10) + CALL);
    String without = template("smollm2.jinja");

    assertThatThrownBy(() -> trained(file, TEMPLATE, without))
        .hasMessageContainingAll("line 11", "leaves out \"tool_calls\"", "--chat-template");
    assertThat(trained(file, TEMPLATE, without, "skip-bad-records", "true").leftOut()).isOne();
    assertThat(trained(file, TEMPLATE, template("qwen2_5.jinja")).leftOut()).isZero();
    assertThat(trained(file, TEMPLATE, without, "reading", "unchecked-data").leftOut()).isZero();
  }

  @Test
  void emptyPromptsShouldBeCountedAndRefused() throws IOException {
    Path empty = data.write("a.csv", "prompt,completion\n,One\n,Two\n ,Three\n");
    assertThatThrownBy(() -> trained(empty)).hasMessageContaining("is empty in 3 rows");

    Path withInput = data.write("b.csv", "instruction,input,output\n,1,One\n,2,Two\n");
    assertThat(trained(withInput).leftOut()).isZero();
  }

  @Test
  void aMaskOfAWholeRecordShouldNotBeIgnored() throws IOException {
    Path file =
        json("a.jsonl", chats(0, 5).replace("{'messages'", "{'loss_mask':[0,1],'messages'"));
    assertThatThrownBy(() -> trained(file)).hasMessageContainingAll("loss_mask", "0 or 1");
  }

  @Test
  void aTemplateShouldLetTheModelStop() throws IOException {
    Path file = json("a.jsonl", chats(0, 5));
    String endless =
        "{% for m in messages %}{{ m.role }}: {{ m.content }}END\n{% endfor %}"
            + "{% if add_generation_prompt %}assistant: {% endif %}";

    assertThatThrownBy(() -> trained(file, TEMPLATE, endless.replace("END", "")))
        .hasMessageContaining("would not learn to stop");
    assertThat(trained(file, TEMPLATE, endless.replace("END", "{{ eos_token }}")).training())
        .isNotEmpty();
  }

  @Test
  void validationShouldLeaveOutWhatIsTrainedOn() throws IOException {
    Path file = json("a.jsonl", chats(0, 10));
    String some = json("b.jsonl", chats(8, 15).replace("'A'", "'B'")).toString();
    String most = json("c.jsonl", chats(2, 12)).toString();

    assertThat(trained(file, "validation", some).validation()).hasSize(5);
    assertThat(data.notices).anyMatch(line -> line.contains("2 of 7 records for validation"));
    assertThat(trained(file, "validation", most).validation()).hasSize(2);
    String tasks = json("d.jsonl", chats(0, 3) + chats(3, 4).replace("'A'", "'B'")).toString();
    assertThat(trained(file, "validation", tasks).validation()).hasSize(4);
    assertThat(trained(file, "validation", most, "reading", "unchecked-data").validation())
        .hasSize(10);
  }
}
