package org.estafette.format.data.file;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.estafette.format.data.DataFolder.RESOURCES;
import static org.estafette.format.data.DataFolder.targets;
import static org.estafette.format.data.DataFolder.tokens;

import com.github.luben.zstd.Zstd;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.estafette.format.data.ColumnFiles;
import org.estafette.format.data.DataFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Arrow files were written by pyarrow: a null among the texts, and other columns before. */
class RecordFormatsTest {
  private static final List<String> TEXTS =
      IntStream.range(0, 60)
          .mapToObj(i ->
              "Document %d says: it's the %dth of 60, and %sshort."
                  .formatted(i, i, "very ".repeat(i % 5)))
          .toList();

  /** Their bytes, and the end of each. */
  private static final long TOKENS = TEXTS.stream().mapToLong(text -> text.length() + 1).sum();

  private static final String JSON = rows("{\"id\": NaN, \"text\": \"%s\"}\n");
  private static final String CSV = "id,text\n" + rows("1,\"%s\"\n");

  private final DataFolder data;

  RecordFormatsTest(@TempDir Path scratch) {
    data = new DataFolder(scratch);
  }

  @Test
  void aLongParquetFileShouldGiveEachRowOnceThoughItIsReadInParts() throws IOException {
    List<String> texts = IntStream.range(0, 2500).mapToObj(Integer::toString).toList();
    Path file = data.write("long.parquet", ColumnFiles.parquet(texts));
    for (boolean nested : new boolean[] {false, true}) {
      List<String> read = new ArrayList<>();
      try (Records rows = ParquetRecords.open(file, Set.of("text"), nested, _ -> {})) {
        while (rows.next()) {
          read.add(rows.text("text"));
        }
      }
      assertThat(read).isEqualTo(texts);
    }
  }

  @Test
  void everyFormatShouldGiveTheSameTokensAloneAndInAFolder() throws IOException {
    Map<String, byte[]> files = new LinkedHashMap<>();
    files.put("a.json", JSON.getBytes(UTF_8));
    files.put("array.json", ("[" + JSON.strip().replace("\n", ",") + "]").getBytes(UTF_8));
    files.put("a.json.gz", gzip(JSON));
    files.put("a.jsonl.zst", Zstd.compress(JSON.getBytes(UTF_8)));
    files.put("a.csv", CSV.getBytes(UTF_8));
    files.put("a.csv.gz", gzip(CSV));
    files.put("a.tsv", ("text\tid\n" + rows("%s\t1\n")).getBytes(UTF_8));
    files.put("single.tsv", ("text\n" + rows("%s\n")).getBytes(UTF_8));
    files.put(
        "EXCEL.CSV", ("\uFEFFsep=;\r\n text ;id\r\n;\r\n" + rows("%s;1;\r\n")).getBytes(UTF_8));
    files.put("unicode.csv", ("\n" + CSV + "id,text\n").getBytes(UTF_16));
    for (String name : List.of("stream.arrow", "file.arrow", "zstd.parquet")) {
      files.put(name, Files.readAllBytes(RESOURCES.resolve("data").resolve(name)));
    }
    int[] expected = targets(data.measure(data.write("plain.jsonl", JSON)));
    assertThat(expected).hasSize((int) TOKENS - 1);
    for (Map.Entry<String, byte[]> entry : files.entrySet()) {
      Path file = data.write(entry.getKey() + "-folder/" + entry.getKey(), entry.getValue());
      assertThat(targets(data.measure(file))).as(entry.getKey()).isEqualTo(expected);
      assertThat(targets(data.measure(file.getParent()))).as(entry.getKey()).isEqualTo(expected);
    }
  }

  @Test
  void aCellShouldKeepItsQuotesLinesAndLetters() throws IOException {
    String text = "Grüße, \"Jörg\";\nschöne Füße für größere Bären";
    String table = "text,id\r\n\"" + text.replace("\"", "\"\"") + "\",1\r\n";
    Path csv = data.write("a.csv", table.getBytes(Charset.forName("windows-1252")));
    assertThat(targets(data.measure(csv, "encoding", "windows-1252")))
        .isEqualTo(targets(data.measure(data.write("a.txt", text))));
  }

  @Test
  void plainTextShouldBeUnpackedFromZstd() throws IOException {
    Path packed = data.write("a.txt.zst", Zstd.compress(CSV.getBytes(UTF_8)));
    assertThat(tokens(data.open(packed))).isEqualTo(CSV.length() + 1);
  }

  @Test
  void aSavedDataSetShouldBeReadWithoutItsDescriptionsAndCaches() throws IOException {
    byte[] arrow = Files.readAllBytes(RESOURCES.resolve("data/stream.arrow"));
    data.write("data-00000-of-00001.arrow", arrow);
    data.write("cache-39fcbac857e7fca7.arrow", arrow);
    data.write("state.json", "{\"_split\": null}");
    data.write("dataset_info.json", "{\"citation\": \"\"}");
    assertThat(tokens(data.open(data.path))).isEqualTo(TOKENS);
  }

  @Test
  void sourceCodeShouldBeReadWithItsJsonAndItsTests() throws IOException {
    List<Path> files =
        List.of(
            data.write("package.json", "{\"name\": \"a\"}"),
            data.write("package-lock.json", "{\"a\": \"" + "large ".repeat(1000) + "\"}"),
            data.write("tsconfig.json", "{ // with a comment\n}"),
            data.write("README.md", "# A program\n"),
            data.write("train.js", "train();\n".repeat(50)),
            data.write("test/train.csv", "a,b\n1,2\n3,4\n"),
            data.write("test/a.js", "check();\n".repeat(50)));
    long bytes = files.stream().mapToLong(file -> file.toFile().length() + 1).sum();
    assertThat(tokens(data.open(data.path))).isEqualTo(bytes);
    assertThat(data.notices)
        .singleElement()
        .asString()
        .contains("1 files of records as plain text");
  }

  @Test
  void recordsWithoutTheFieldShouldBeRefusedUnlessTheirSyntaxIsWanted() throws IOException {
    String chat = "[" + "{\"events\": [{\"role\": \"user\"}]},".repeat(20) + "{}]";
    data.write("chat/chat.json", chat);
    data.write("chat/prepare.py", "print()");
    assertThatThrownBy(() -> data.open(data.path.resolve("chat")))
        .hasMessageContaining("chat.json: line 1: there is no text in \"text\"")
        .hasMessageContaining("[events] in data.field");
    Path csv = data.write("a.csv", CSV.replace("id,text", "id,body"));
    assertThatThrownBy(() -> data.open(csv)).hasMessageContaining("[id, body] in data.field");
    assertThat(tokens(data.open(csv, "field", "body"))).isEqualTo(TOKENS);
    assertThat(tokens(data.open(csv, "field", ""))).isEqualTo(CSV.length() + 1);
    assertThatThrownBy(() -> data.open(RESOURCES.resolve("data/stream.arrow"), "field", "body"))
        .hasMessageContaining("no text column \"body\" (expected one of [text, url]");
  }

  @Test
  void whatCannotBeReadShouldBeNamedWithTheWayOut() throws IOException {
    byte[] arrow = Files.readAllBytes(RESOURCES.resolve("data/stream.arrow"));
    Map<Path, String> messages =
        Map.of(
            data.write("a.csv", "text,id\na,1\n\nb, and c,2\n"),
            "line 4 has 3 cells (expected 2",
            data.write("b.csv", "text\n\"never closed\nb\n"),
            "the row at line 2 is not valid CSV",
            data.write("c.csv", "text,text\na,b\n"),
            "several columns are named \"text\"",
            data.write("d.csv", "text,id\n"),
            "there is no text in it",
            data.write("cut.arrow", Arrays.copyOf(arrow, arrow.length - 200)),
            "cut off or damaged",
            RESOURCES.resolve("data/compressed.feather"),
            "compressed Arrow, or Feather; save the data as Parquet",
            data.write("xz/a.jsonl.xz", new byte[100]).getParent(),
            "a.jsonl.xz is compressed with xz",
            data.write("lfs/train.parquet", "version https://git-lfs.github.com/spec/v1\n")
                .getParent(),
            "git lfs pull");
    messages.forEach(
        (path, message) -> assertThatThrownBy(() -> data.open(path)).hasMessageContaining(message));
  }

  @Test
  void aFolderMayMixFormatsAndCompressions() throws IOException {
    data.write("a.json.gz", gzip(JSON));
    data.write("b.csv", CSV);
    data.write("c.jsonl.zst", Zstd.compress(JSON.getBytes(UTF_8)));
    assertThat(tokens(data.open(data.path))).isEqualTo(3 * TOKENS);
  }

  private static String rows(String format) {
    return TEXTS.stream().map(format::formatted).collect(Collectors.joining());
  }

  private static byte[] gzip(String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(UTF_8));
    }
    return bytes.toByteArray();
  }
}
