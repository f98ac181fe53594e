package org.estafette.format.data.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.estafette.format.data.DataFolder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TextDecoderTest {
  private static final String POLISH = "Zażółć gęślą jaźń.";
  private static final Map<String, String> FILES =
      Map.of(
          "a.txt", "Title\n" + POLISH,
          "a.csv", "text\n" + POLISH,
          "a.jsonl", "\n{\"text\": \"" + POLISH + "\"}");

  private DataFolder data;

  @BeforeEach
  void makeFolder(@TempDir Path dir) throws IOException {
    data = new DataFolder(dir);
  }

  private int[] read(String name, byte[] content, String encoding) throws IOException {
    return DataFolder.targets(data.measure(data.write(name, content), "encoding", encoding));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void theMarkShouldDecideWhateverTheKeySays(String charset) throws IOException {
    for (Map.Entry<String, String> file : FILES.entrySet()) {
      byte[] marked = ("\uFEFF" + file.getValue()).getBytes(charset);
      assertThat(read(file.getKey(), marked, "windows-1252"))
          .isEqualTo(read(file.getKey(), file.getValue().getBytes(UTF_8), "auto"));
    }
  }

  @ParameterizedTest
  @CsvSource({"windows-1250, line 2", "UTF-16BE, zero"})
  void aFileWithoutAMarkShouldBeRefusedUntilItsEncodingIsNamed(String charset, String place)
      throws IOException {
    for (Map.Entry<String, String> file : FILES.entrySet()) {
      byte[] content = file.getValue().getBytes(charset);
      assertThatThrownBy(() -> read(file.getKey(), content, "auto"))
          .hasMessageContainingAll(file.getKey(), place, "as UTF-8, or set data.encoding");
      assertThat(read(file.getKey(), content, charset))
          .isEqualTo(read(file.getKey(), file.getValue().getBytes(UTF_8), "auto"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "GB18030"})
  void charactersShouldSurviveTheEndsOfBuffers(String charset) throws IOException {
    String text = "aß語🤗\n".repeat(20_000);
    assertThat(TextDecoder.utf8(text.getBytes(charset), Charset.forName(charset)))
        .isEqualTo(text.getBytes(UTF_8));
  }

  @Test
  void aLateFaultShouldBeNamedByItsLine() {
    byte[] text = ("a line\n".repeat(5000) + "é").getBytes(UTF_8);
    assertThatThrownBy(() -> TextDecoder.utf8(Arrays.copyOf(text, text.length - 1), UTF_8))
        .hasMessageContaining("line 5,001 is not UTF-8");
    text[7 * 3000] = 0;
    assertThatThrownBy(() -> TextDecoder.utf8(text, UTF_8))
        .hasMessageContaining("line 3,001 has a zero character");
  }

  @Test
  void aNamedEncodingShouldNotGarbleUtf8() throws IOException {
    byte[] text = "語é.".repeat(20_000).getBytes(UTF_8);
    assertThatThrownBy(() -> read("a.txt", text, "windows-1252"))
        .hasMessageContaining("a.txt: it is UTF-8 (expected windows-1252)");
    assertThat(read("a.txt", "plain".getBytes(UTF_8), "windows-1252")).hasSize(5);
  }

  @Test
  void anUnknownEncodingShouldBeRefused() {
    assertThatThrownBy(() -> TextDecoder.charset("latin one"))
        .hasMessageContaining("data.encoding = latin one (expected auto, or an encoding");
  }
}
