package org.estafette.format.data.chat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.format.data.ChatFolder;
import org.estafette.format.data.DataFiles;
import org.estafette.format.data.DataFolder;
import org.junit.jupiter.api.Test;

/** Several values of {@code --data}. */
final class SeveralPathsTest extends ChatFolder {

  private static String joined(List<Path> paths) {
    return DataFiles.joined(paths.stream().map(Path::toString).toList());
  }

  private Dataset open(List<Path> paths, String... options) {
    return data.open(joined(paths), false, 1, 1, options);
  }

  private Examples chats(boolean measuring, List<Path> paths, String... options) {
    Stream<String> own = Stream.of("tokenizer", CHATS.resolve("tokenizer").toString());
    String[] all = Stream.concat(own, Stream.of(options)).toArray(String[]::new);
    return ((ExampleDataset) data.open(joined(paths), measuring, 1, 30, all)).examples();
  }

  @Test
  void shouldJoinChatsOfOtherShapesAndSplitEachPathByItsOwnRule() throws IOException {
    Path table = data.write("a.csv", "prompt,completion\nA,1\nB,2\nC,3\nD,4\n");
    json("set/train.jsonl", ONE.repeat(3));
    json("set/test.jsonl", ONE.repeat(7));
    Path set = json("set/valid.jsonl", "{'instruction':'X','output':'Y'}").getParent();
    Examples both = chats(false, List.of(table, set), "validation", "0.5");
    assertThat(both.training()).hasSize(2 + 3);
    assertThat(both.validation()).hasSize(2 + 1);
    assertThat(data.notices).contains("files     reading " + table, "files     reading " + set);

    Path held = json("set/train-held.jsonl", ONE.repeat(2));
    Examples named = chats(false, List.of(table, set), "validation", held.toString());
    assertThat(named.training()).hasSize(4 + 3);
    assertThat(named.validation()).hasSize(2);
    assertThat(chats(true, List.of(table, set)).validation()).hasSize(4 + 1);
  }

  @Test
  void shouldHoldOutTextOfEachPathAndNotTakeTheTokensOfOtherUses() throws IOException {
    Path a = data.write("a.txt", "a ".repeat(500));
    Path b = json("b.jsonl", "{'text':'" + "b ".repeat(1000) + "'}");
    Dataset both = open(List.of(a, b));
    assertThat(DataFolder.tokens(both)).isBetween(3000L, 3010L);
    // Whole passages meet a share within a twentieth.
    assertThat(DataFolder.validationTokens(both)).isBetween(285L, 315L);
    Dataset validated = open(List.of(a), "validation", b.toString());
    assertThat(DataFolder.validationTokens(validated)).isBetween(2000L, 2010L);
  }

  @Test
  void shouldRefuseWhatCannotBeJoined() throws IOException {
    Path text = data.write("a.txt", "a ".repeat(500));
    Path chats = json("b.jsonl", ONE);
    Path tokens = data.write("c.bin", new byte[1000]);
    assertThatThrownBy(() -> open(List.of(chats, text)))
        .hasMessageContaining("a.txt: it holds no chats, unlike " + chats);
    assertThatThrownBy(() -> open(List.of(text, tokens)))
        .hasMessageContaining("c.bin: token files cannot be one of several --data");
    assertThatThrownBy(() -> open(List.of(chats, text), "validation", text.toString()))
        .hasMessageContaining("other data than data.path");
  }
}
