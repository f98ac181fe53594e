package org.estafette.format.data.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.estafette.format.data.DataFolder.RESOURCES;
import static org.estafette.format.data.DataFolder.validationTokens;

import java.io.IOException;
import java.nio.file.Path;
import org.estafette.algorithm.data.Dataset;
import org.estafette.format.data.DataFolder;
import org.estafette.format.data.TokenForms;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Records that hold tokens. In the tokenizer, 1 begins a document and 2 ends it. */
class TokenColumnTest {
  private static final String LLAMA = RESOURCES.resolve("tokenizers/stories260K").toString();

  private final DataFolder data;

  TokenColumnTest(@TempDir Path scratch) {
    data = new DataFolder(scratch);
  }

  private Path rows(String name, String... rows) throws IOException {
    return data.write(name, String.join("\n", rows).replace('\'', '"'));
  }

  private int[] read(Path path, String field) {
    return TokenForms.read(data, path, "tokenizer", LLAMA, "field", field);
  }

  @Test
  void rowsShouldGetTheMarksThatTheyLack() throws IOException {
    Path path = rows("a.jsonl", "{'ids': [300]}", "{'ids': []}", "{'ids': [1, 301, 302, 2]}");
    assertThat(read(path, "ids")).containsExactly(1, 300, 2, 1, 301, 302, 2);
  }

  @Test
  void packedRowsShouldBeJoinedAsTheyAre() throws IOException {
    Path path =
        rows(
            "a.jsonl",
            "{'input_ids': [1, 300, 301]}",
            "{'input_ids': [2, 1, 302]}",
            "{'input_ids': [303]}");
    assertThat(read(path, "text")).containsExactly(1, 300, 301, 2, 1, 302, 303);
    assertThat(data.notices).anyMatch(line -> line.contains("joined as they are"));
  }

  /** datasets wrote the rows [1, 300, 301, 0] and [0, 0, 1, 302], padded with 0, with labels. */
  @ParameterizedTest
  @ValueSource(strings = {"tokens.parquet", "tokens.arrow"})
  void tablesShouldBeReadWithoutTheirPadding(String name) {
    assertThat(read(RESOURCES.resolve("data").resolve(name), "text"))
        .containsExactly(1, 300, 301, 2, 1, 302, 2);
  }

  @Test
  void textShouldComeFirstUnlessTheFieldIsNamed() throws IOException {
    Path path =
        rows(
            "a.jsonl",
            "{'text': 'Once', 'input_ids': [500]}",
            "{'text': 'upon', 'input_ids': [501, 502]}");
    assertThat(read(path, "text")).doesNotContain(500);
    assertThat(read(path, "input_ids")).containsExactly(1, 500, 2, 1, 501, 502, 2);
    assertThatThrownBy(() -> read(path, "txet")).hasMessageContaining("no text in \"txet\"");
    Path chats = rows("b.jsonl", "{'prompt': 'a', 'completion': 'b', 'input_ids': [500, 501]}");
    assertThat(read(chats, "input_ids")).containsExactly(1, 500, 501, 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"[-100, 300, 301, -100, -100]", "[300, 301, 2, -100, -100]", "1"})
  void labelsThatAskForEachNextTokenShouldBeAccepted(String labels) throws IOException {
    String row = "{'input_ids': [1, 300, 301, 2, 2], 'attention_mask': [1, 1, 1, 1, 0], 'labels': ";
    assertThat(read(rows("a.jsonl", row + labels + "}"), "text")).containsExactly(1, 300, 301, 2);
  }

  @Test
  void paddingWithoutAMaskShouldBeDroppedByTheLabelsOrRefused() throws IOException {
    Path path = rows("a.jsonl", "{'input_ids': [1, 300, 0, 0], 'labels': [1, 300, -100, -100]}");
    assertThat(read(path, "text")).containsExactly(1, 300, 2);
    String row = "{'input_ids': [1, 300" + ", 0".repeat(20) + "]}";
    assertThatThrownBy(() -> data.open(rows("b.jsonl", row, row), "tokenizer", LLAMA))
        .hasMessageContaining("rows are padded");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'input_ids': [1, 300, 301], 'labels': [-100, -100, 301]} | "labels" has -100 at index 1
          {'input_ids': [1, 300], 'attention_mask': [1]} | "attention_mask" has 1 values (expected 2
          {'input_ids': [1, 600]} | "input_ids" has the token 600 at index 1
          {'input_ids': [[1, 300]]} | "input_ids" has a list at index 0
          {'input_ids': [1, 0.5]} | "input_ids" has 0.5 at index 1
          {'other': 1} | there are no tokens in "input_ids"
          """)
  void aFaultyRowShouldBeRefusedWithItsPlace(String row, String message) throws IOException {
    Path path = rows("a.jsonl", "{'input_ids': [300]}", row);
    assertThatThrownBy(() -> read(path, "text"))
        .hasMessageContaining("a.jsonl: line 2: " + message);
  }

  @Test
  void tokensThatAreSpelledOutShouldNotBeReadAsText() throws IOException {
    Path path = data.write("a.csv", "id,input_ids\n1,\"[1, 300]\"\n2,\"[1, 301]\"\n");
    assertThatThrownBy(() -> read(path, "input_ids")).hasMessageContaining("written as text");
  }

  @Test
  void validationFilesShouldBeHeldOut() throws IOException {
    rows("train.json", "[{'input_ids': [300, 301, 302]},", "{'input_ids': [303]}]");
    rows("val.jsonl", "{'input_ids': [304, 305]}");
    Dataset dataset = data.open(data.path, "tokenizer", LLAMA);
    assertThat(dataset.shardTokens(0)).isEqualTo(8);
    assertThat(validationTokens(dataset)).isEqualTo(4);
    String text = data.write("test.txt", "Once upon a time").toString();
    assertThatThrownBy(() -> data.open(data.path, "tokenizer", LLAMA, "validation", text))
        .hasMessageContaining("test.txt: it has no tokens in \"input_ids\"");
  }
}
