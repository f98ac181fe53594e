package org.estafette.format.data.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.estafette.format.data.ChatFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** CSV as people and spreadsheets write it. */
final class CsvFormTest extends ChatFolder {
  private static final String CLEAN = "prompt,completion\nQ,A\nR,\"B, C\"\n";
  private static final List<String> EXAMPLES = List.of(PLAIN, "User:\nR\n\nAssistant:\n[B, C</s>]");

  private List<String> read(String csv) throws IOException {
    return marked(data.write("a.csv", csv));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Orders\n",
        "\uFEFFOrders,\r\n,\r\n",
        "Orders, March; final\n\n",
        "Prompt\n",
        "# from the shop\n# a 5\" disk\n",
        "\"Orders\n",
        "sep=,\nExported,2026-01-02\n"
      })
  void whatStandsAboveTheHeaderShouldBeLeftOutAndSaid(String above) throws IOException {
    assertThat(read(above + CLEAN)).isEqualTo(EXAMPLES);
    assertThat(data.notices).anyMatch(line -> line.contains("above the header"));
    assertThat(marked(data.path)).isEqualTo(EXAMPLES);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "prompt, completion\nQ, A\nR, \"B, C\"\n",
        "prompt,completion\nQ, A\nR, \"B, C\"\n",
        "\"prompt\", \"completion\"\n\"Q\", \"A\"\n\"R\", \"B, C\"\n",
        "Title\nprompt ;  completion\nQ      ;  A \nR      ;  B, C\n",
        "#\t prompt\t x\t completion\n1\t Q\t\t A\n2\t R\t\t B, C\n",
        "```csv\n" + CLEAN + "```\n"
      })
  void layoutShouldNotBeLearned(String csv) throws IOException {
    assertThat(read(csv)).isEqualTo(EXAMPLES);
  }

  @Test
  void spacesThatBelongToTheTextShouldStay() throws IOException {
    assertThat(read("prompt, completion\nQ, \" A\"\n").getFirst()).contains("[ A");
    assertThat(read("prompt,completion\nQ,    return\n").getFirst()).contains("[    return");
    assertThat(data.notices).anyMatch(line -> line.contains("with a space, the first in line 2"));
    Path joined = data.write("b.csv", "prompt,completion\nQ, A\n");
    assertThat(marked(joined, "chat-template", "none").getFirst()).contains("Q[ A");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kind,body\ntext,Hello\n",
        ",kind,body\n0,text,Hello\n",
        "text,speaker,act\nHi,system,question\n",
        "text\n\"A table:\nprompt,completion\n\"\n",
        "text\n\"input, output, label\"\n",
        "prompt,completion\ninput,output\n"
      })
  void aRowShouldNotBeTakenForTheHeader(String csv) {
    assertThat(CsvForm.of(csv, ',', "text"::equals, CsvForm.Rules.BY_ROWS).layout()).isEmpty();
  }

  @Test
  void aTitleWithAWantedNameShouldBeRefusedWithTheColumnsSeen() {
    assertThatThrownBy(() -> read("Prompt, answer and more\n" + CLEAN))
        .hasMessageContaining("[Prompt, answer and more]");
  }

  @Test
  void aNameInQuotesMayHaveALineBreak() throws IOException {
    assertThat(read("\"no.\nof order\";prompt;completion\n1;Q;A\n2;R;B, C\n")).isEqualTo(EXAMPLES);
  }

  @Test
  void errorsShouldNameTheLinesAndColumnsOfTheTable() {
    assertThatThrownBy(() -> read("Title\n\n" + CLEAN + "a,b,c\n"))
        .hasMessageContaining("line 6 has 3 cells");
    assertThatThrownBy(() -> read("Title\nFrage,Antwort\na,b\n"))
        .hasMessageContaining("[Frage, Antwort]");
  }

  @Test
  void aRunThatReadsCsvLiterallyShouldKeepItsTokens() throws IOException {
    assertThat(
            marked(data.write("a.csv", "prompt, completion\nQ, A\n"), "reading", "literal-csv")
                .getFirst())
        .contains("[ A");
    assertThat(data.notices).anyMatch(line -> line.contains("these spaces are part of the text"));
  }
}
