package org.estafette.format.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Chats are read in the forms in which APIs, pandas and spreadsheets save them. */
class ChatFormsTest extends ChatFolder {
  private static final String LIST = ONE.substring("{'messages':".length(), ONE.length() - 2);

  @Test
  void everyFormOfAChatShouldGiveTheSameExample() throws IOException {
    for (Path file :
        List.of(
            json("bare.jsonl", LIST + "\r\n" + LIST),
            json("bare.json", "[" + LIST + ",\n" + LIST + "]"),
            json("wrapped.json", "{'schema':{},'data':[" + ONE + "," + ONE + "],'size':2}"),
            json("value.jsonl", ONE.replace("'A'", "[{'type':'text','value':'A'}]").repeat(2)),
            json(
                "gemini.jsonl",
                "{'contents':[{'parts':[{'text':'Q'}]},{'role':'model','parts':[{'text':'A'}]}]}"
                    .repeat(2)),
            data.write("excel.csv", "\uFEFFPrompt;Completion\r\nQ;A\r\nQ;\"A\"\r\n"),
            data.write(
                "pandas.csv",
                "messages\n\""
                    + LIST.replace("}", ", 'name': None, 'train': True}")
                    + "\"\n\""
                    + LIST.replace("},", "}\n ").replace("'Q'", "'\\x51'")
                    + "\"\n"))) {
      assertThat(marked(file)).as(file.toString()).containsExactly(PLAIN, PLAIN);
    }
    Path splits = json("splits.json", "{'train':[" + ONE + "],'test':[" + ONE + "]}");
    assertThatThrownBy(() -> marked(splits)).hasMessageContaining("further records in \"test\"");
  }

  @Test
  void everyFormOfACallShouldGiveTheSameExample() throws IOException {
    Path file =
        json(
            "a.jsonl",
            """
            {'tools':[{'type':'function','function':{'name':'f','parameters':{}}}],'messages':[
             {'role':'system','content':'S'},{'role':'user','content':'Q'},
             {'role':'assistant','tool_calls':[{'function':{'name':'f','arguments':{'x':1}}}]},
             {'role':'tool','content':'{\\'y\\': 2}'},{'role':'assistant','content':'A'}]}
            {'functions':[{'name':'f','parameters':{}}],'messages':[
             {'role':'system','content':'S'},{'role':'user','content':'Q'},
             {'role':'assistant','content':null,'function_call':{'name':'f','arguments':'{\\'x\\':1}'}},
             {'role':'function','name':'f','content':'{\\'y\\': 2}'},{'role':'assistant','content':'A'}]}
            {'tools':[{'functionDeclarations':[{'name':'f','parameters':{}}]}],
             'systemInstruction':{'parts':[{'text':'S'}]},'contents':[
             {'role':'user','parts':[{'text':'Q'}]},
             {'role':'model','parts':[{'functionCall':{'name':'f','args':{'x':1}}}]},
             {'role':'user','parts':[{'functionResponse':{'name':'f','response':{'y':2}}}]},
             {'role':'model','parts':[{'text':'A'}]}]}
            {'tools':[{'name':'f','input_schema':{}}],'system':'S','messages':[
             {'role':'user','content':'Q'},
             {'role':'assistant','content':[{'type':'tool_use','id':'1','name':'f','input':{'x':1}}]},
             {'role':'user','content':[{'type':'tool_result','tool_use_id':'1','content':'{\\'y\\': 2}'}]},
             {'role':'assistant','content':'A'}]}
            """);
    List<String> examples = marked(file, "chat-template", template("qwen2_5.jinja"));
    assertThat(examples).hasSize(4).containsOnly(examples.getFirst());
    Path image = json("b.jsonl", "{'contents':[{'role':'user','parts':[{'inlineData':{}}]}]}");
    assertThatThrownBy(() -> marked(image)).hasMessageContaining("of the type \"inlineData\"");
  }

  @Test
  void everyFormOfAPreferenceShouldGiveTheSamePair() throws IOException {
    Path file =
        json(
            "a.jsonl",
            """
            {'input':{'messages':[{'role':'user','content':'Q'}]},
             'preferred_output':[{'role':'assistant','content':'A'}],
             'non_preferred_output':[{'role':'assistant','content':'B'}]}
            {'messages':[{'role':'user','content':'Q'}],'chosen':{'role':'assistant','content':'A'},
             'rejected':{'role':'assistant','content':'B'}}
            {'input':'Q','chosen':'A','rejected':'B'}
            """);
    assertThat(marked(file)).hasSize(6).containsOnly(PLAIN, PLAIN.replace("[A", "[B"));
  }

  @Test
  void theContextOfAQuestionShouldNotBeDropped() throws IOException {
    String both = PLAIN.replace("Q", "Q\n\nC");
    assertThat(marked(json("a.jsonl", "{'instruction':'Q','context':'C','response':'A'}")))
        .containsExactly(both);
    Path other = json("b.jsonl", "{'question':'Q','context':'C','answer':'A'}");
    String fields = "prompt=question,input=context,completion=answer";
    assertThatThrownBy(() -> marked(other)).hasMessageContaining("--fields " + fields);
    assertThat(marked(other, "fields", fields)).containsExactly(both);
  }

  @Test
  void whatTheFirstRulesReadRightlyShouldStillBeRead() throws IOException {
    Path file =
        json(
            "a.jsonl",
            ONE.replace("'Q'", "'Q','loss_weight':0.5")
                + """
                {'prompt':'Q','completion':'A','contents':'a text','functions':'none'}
                {'instruction':'Q','output':'A','context':[1,2]}
                """);
    assertThat(marked(file)).hasSize(3).isEqualTo(marked(file, "reading", VERBATIM));
    String call = "'','tool_calls':[{'function':{'name':'python','arguments':'print(1)'}}]";
    Path code = json("b.jsonl", ONE.replace("'A'", call));
    assertThat(marked(code, "chat-template", template("qwen3.jinja")).getFirst())
        .contains("\"arguments\": print(1)");
  }

  @Test
  void allBadRecordsShouldBeListedOrLeftOutAndCounted() throws IOException {
    String cutInAText = ONE.substring(0, 25) + "\n";
    String unclosed = ONE.substring(0, ONE.length() - 3) + "\n";
    Path file =
        json("a.jsonl", ONE + cutInAText + ONE + unclosed + ONE + ONE.replace("'A'", "null") + ONE);
    assertThatThrownBy(() -> marked(file))
        .hasMessageContainingAll(
            "line 2: it is not valid JSON",
            "line 4: it is not valid JSON",
            "line 6: message 2 of \"messages\" has no content",
            "these 3 records, or leave them out with --skip-bad-records");
    assertThat(marked(file, "skip-bad-records", "true")).hasSize(4).containsOnly(PLAIN);
    assertThat(data.notices).contains("caution   bad records that are left out: 3");
    Path many = json("b.jsonl", ONE.replace("'A'", "null").repeat(1000));
    assertThatThrownBy(() -> marked(many)).hasMessageContaining("these 100 and further records");
    assertThatThrownBy(() -> marked(many, "skip-bad-records", "true"))
        .hasMessageContainingAll("no example to learn from", "left out: 1,000", "has no content");
  }

  @Test
  void aSlipInJsonShouldBeNamed() throws IOException {
    String good = ONE.replace('\'', '"');
    Path file =
        data.write(
            "slips.jsonl",
            String.join(
                good, "```json\n", "// exported\n", ONE, good.replace("]}", "],}"), "\uFEFF", ""));
    assertThatThrownBy(() -> marked(file))
        .hasMessageContainingAll(
            "code fence", "has a comment", "single quotes", "a comma too many", "byte-order mark");
  }

  @Test
  void charactersThatNobodySeesShouldBeKeptAndSaid() throws IOException {
    marked(json("a.jsonl", ONE + ONE.replace("Q", "e\u0301\u00A0\\u0000")));
    assertThat(data.notices)
        .filteredOn(line -> line.contains(" are kept in 1 record"))
        .hasSize(3)
        .allMatch(line -> line.endsWith("a.jsonl, line 2"));
  }
}
