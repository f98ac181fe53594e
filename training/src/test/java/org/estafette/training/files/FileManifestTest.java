package org.estafette.training.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.estafette.training.feed.RunData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A manifest comes from another machine. */
final class FileManifestTest {
  /** A manifest whose sums are right, whatever its names are. */
  private static String json(String root, String... names) throws Exception {
    List<ListedFile> files =
        Arrays.stream(names).map(name -> new ListedFile(name, 7, "a".repeat(64))).toList();
    Map<String, Object> part =
        Map.of(
            "key",
            "data.path",
            "offer",
            "SERVED",
            "reason",
            "",
            "name",
            root,
            "bytes",
            7 * names.length,
            "sha256",
            ListedPart.digest(files),
            "files",
            files);
    return new ObjectMapper()
        .writeValueAsString(
            Map.of(
                "unread",
                0,
                "data",
                new RunData(false, 9, false),
                "parts",
                List.of(part),
                "phrases",
                Map.of(),
                "tokens",
                ""));
  }

  private static void assertRefused(String json, String reason) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> FileManifest.parse(json.getBytes(UTF_8)))
        .withMessageContaining(reason)
        .withMessageNotContaining("\033");
  }

  @Test
  void shouldReadWhatItWrote() throws Exception {
    String json = json("books", "a.txt", "more/ü.txt");
    FileManifest manifest = FileManifest.parse(json.getBytes(UTF_8));
    assertThat(FileManifest.parse(manifest.json()).get(Part.DATA).files())
        .extracting(ListedFile::name)
        .containsExactly("a.txt", "more/ü.txt");
    assertThat(manifest.get(Part.MODEL)).isNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"../x", "a/../../x", "/etc/x", "a//b", "a/", ".", "a\\b", "\033[2J", "a\0"})
  void shouldRefuseANameThatIsNotBelowTheFolder(String name) throws Exception {
    assertRefused(json("books", name), "expected a path below a folder");
    assertRefused(json(name, ""), "expected that of a file");
  }

  @Test
  void shouldRefuseNamesThatCannotAllExist() throws Exception {
    assertRefused(json("books", "a", "a"), "once");
    assertRefused(json("books", "a", "a/b"), "below a file");
    assertRefused(json("books", "", "a"), "expected a path");
    assertRefused(json("books", "x".repeat(256)), "expected a path");
    assertRefused(json("books"), "0 files");
  }

  @Test
  void shouldRefuseSizesAndDigestsThatDoNotAddUp() throws Exception {
    String json = json("books", "a");
    assertRefused(json.replace("\"bytes\":7", "\"bytes\":1"), "not that of the part's files");
    assertRefused(json.replace("a".repeat(64), "b".repeat(64)), "not that of the part's files");
    assertRefused(json.replace("a".repeat(64), "../a"), "64 hexadecimal digits");
    assertRefused(json.replace("\"size\":7", "\"size\":-7"), "size -7");
    assertRefused(json.replace("SERVED", "WITHHELD"), "not served has files");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "null",
        "[]",
        "{}",
        "{\"unread\":0,\"data\":{\"preferences\":true,\"steps\":1},\"parts\":[null],"
            + "\"phrases\":{},\"tokens\":\"\"}"
      })
  void shouldRefuseOtherJson(String json) {
    assertRefused(json, "");
  }

  @Test
  void shouldRefuseALongerOneUnread() {
    assertRefused(" ".repeat(FileManifest.MAX_BYTES + 1), "more than");
  }
}
