package org.estafette.format.data.corpus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Document;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.TextDataset;
import org.estafette.algorithm.data.TextOptions;
import org.estafette.format.data.file.TextDetector;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.notice.Notice;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CorpusReaderTest {
  private static final long ALL = Long.MAX_VALUE;

  @TempDir Path folder;

  @Test
  void shouldReadAFileAsOneDocument() throws IOException {
    Path file = write("shakes.txt", "To be,\nor not\n");
    LoadedCorpus loaded = read(file, ALL);
    assertThat(loaded.corpus().documents()).hasSize(1);
    Document document = loaded.corpus().documents().getFirst();
    assertThat(document.name()).isEqualTo("shakes.txt");
    assertThat(text(document)).isEqualTo("To be,\nor not\n");
    assertThat(loaded.notices()).isEmpty();
  }

  @Test
  void shouldCutALongFileAtALineEndAndSaySo() throws IOException {
    Path file = write("long.txt", "0123456789\n".repeat(100));
    LoadedCorpus loaded = read(file, 115);
    assertThat(loaded.corpus().size()).isEqualTo(110);
    assertThat(loaded.notices())
        .map(Notice::line)
        .containsExactly("read only the first 110 of 1,100 bytes: the limit is 115 bytes");
  }

  @Test
  void shouldReadAFoldersTextsInAStableOrderWithTheirFoldersAsSources() throws IOException {
    write("b/two.txt", "two");
    write("b/deep/three.txt", "three");
    write("a/one.txt", "one");
    write("top.txt", "top");
    write(".git/config", "hidden");
    write("a/.hidden", "hidden");
    write("node_modules/x/index.js", "others");
    write("a/empty.txt", "");
    Files.write(folder.resolve("a/image.png"), new byte[] {(byte) 0x89, 'P', 'N', 'G', 0, 0, 1});
    LoadedCorpus loaded = read(folder, ALL);
    String root = folder.getFileName().toString();
    assertThat(loaded.corpus().documents().stream().map(d -> d.source() + ":" + d.name()))
        .containsExactlyInAnyOrder(
            "a:a/one.txt", "b:b/deep/three.txt", "b:b/two.txt", root + ":top.txt");
    assertThat(names(loaded)).isEqualTo(names(read(folder, ALL)));
    assertThat(loaded.notices())
        .map(Notice::line)
        .containsExactly("skipped 1 files that are not text");
  }

  /** Hugging Face keeps a data set as links to files elsewhere. */
  @Test
  void shouldFollowLinksAndNameBrokenOnes() throws IOException {
    write("outside/deep/b.txt", "b");
    write("data/a.txt", "a");
    Path data = folder.resolve("data");
    Files.createSymbolicLink(data.resolve("file.txt"), Path.of("../outside/deep/b.txt"));
    Files.createSymbolicLink(data.resolve("folder"), Path.of("../outside"));
    Files.createSymbolicLink(data.resolve("circle"), Path.of("."));
    Files.createSymbolicLink(data.resolve("broken"), Path.of("nowhere"));
    Path link = Files.createSymbolicLink(folder.resolve("link"), data);
    for (Path path : List.of(data, link)) {
      LoadedCorpus loaded = read(path, ALL);
      assertThat(names(loaded)).containsExactlyInAnyOrder("a.txt", "file.txt", "folder/deep/b.txt");
      assertThat(loaded.notices())
          .map(Notice::line)
          .containsExactly("skipped the link broken: its target does not exist");
    }
  }

  @Test
  void shouldReadTheSameTextFromEveryFormInWhichItIsSaved() throws IOException {
    String text = "Übung für Frau Öz – “gut”.\nDie Köchin küßt den Bäcker.\n";
    byte[] expected = text.getBytes(StandardCharsets.UTF_8);
    Map<String, byte[]> forms = new TreeMap<>();
    for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE")) {
      forms.put("marked " + charset, ("\uFEFF" + text).getBytes(charset));
    }
    forms.put("Windows", text.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8));
    forms.put("old Mac", text.replace('\n', '\r').getBytes(StandardCharsets.UTF_8));
    for (Map.Entry<String, byte[]> form : forms.entrySet()) {
      Path file = Files.write(folder.resolve("text.txt"), form.getValue());
      LoadedCorpus loaded = read(file, ALL);
      assertThat(loaded.corpus().documents().getFirst().bytes())
          .as(form.getKey())
          .isEqualTo(expected);
    }
  }

  /** Otherwise a node would train on what the coordinator validates with. */
  @Test
  void shouldSplitTextsIndependentlyOfFileNames() throws IOException {
    for (int i = 0; i < 200; i++) {
      write("books/Köln/" + i + ".txt", "text " + i);
      write("buecher/Ko\u0308ln/band " + (i * 7) % 200 + ".txt", "text " + i);
    }
    assertThat(validation(read(folder.resolve("books"), ALL)))
        .hasSizeBetween(20, 80)
        .isEqualTo(validation(read(folder.resolve("buecher"), ALL)));
  }

  /** macOS and some editors write an accent after its letter. */
  @Test
  void decomposedAccentsShouldBeKeptWithoutChangingTheSplit() throws IOException {
    for (int i = 0; i < 200; i++) {
      String text = "Straßencafé für Köche, Tisch " + i + "\n";
      write("one/Menü " + i + ".txt", text);
      write(
          "other/" + Normalizer.normalize("Menü " + i, Normalizer.Form.NFD) + ".txt",
          Normalizer.normalize(text, Normalizer.Form.NFD));
    }
    LoadedCorpus one = read(folder.resolve("one"), ALL);
    LoadedCorpus other = read(folder.resolve("other"), ALL);
    assertThat(other.corpus().documents())
        .extracting(Document::key)
        .isEqualTo(one.corpus().documents().stream().map(Document::key).toList());
    assertThat(other.corpus().documents())
        .extracting(CorpusReaderTest::text)
        .isEqualTo(
            one.corpus().documents().stream()
                .map(d -> Normalizer.normalize(text(d), Normalizer.Form.NFD))
                .toList());
    assertThat(names(read(folder.resolve("one"), 3_600)))
        .hasSizeGreaterThan(50)
        .containsAll(names(read(folder.resolve("other"), 3_600)));
  }

  private static List<String> validation(LoadedCorpus loaded) {
    TextDataset dataset = TextDataset.of(loaded.corpus(), TextOptions.iid(4, 1, 1));
    Batch.Tokens batch = (Batch.Tokens) dataset.newBatch(1);
    List<String> texts = new ArrayList<>();
    for (long i = 0; i < dataset.validationBatches(1); i++) {
      dataset.fillValidation(batch, i);
      texts.add(Arrays.toString(batch.inputs()));
    }
    return texts;
  }

  @Test
  void shouldReadAZipWithTheFirstFolderThatDiffersAsSource() throws IOException {
    Path zip =
        zip(
            Map.of(
                "repo-main/core/A.java", "class A {}",
                "repo-main/core/deep/B.java", "class B {}",
                "repo-main/web/C.java", "class C {}",
                "repo-main/README", "read me"));
    Map<String, String> sources = new TreeMap<>();
    for (Document document : read(zip, ALL).corpus().documents()) {
      sources.put(document.name(), document.source());
    }
    assertThat(sources)
        .containsEntry("repo-main/core/A.java", "core")
        .containsEntry("repo-main/core/deep/B.java", "core")
        .containsEntry("repo-main/web/C.java", "web")
        .containsEntry("repo-main/README", "code.zip");
  }

  @Test
  void shouldReadZipsOfWindowsAndMacWithoutTheirHiddenFiles() throws IOException {
    Path zip = folder.resolve("books.zip");
    try (ZipOutputStream out =
        new ZipOutputStream(Files.newOutputStream(zip), Charset.forName("IBM437"))) {
      for (String name :
          List.of("Bücher/Märchen.txt", "Bücher/.hidden", "__MACOSX/Bücher/x.txt", ".git/HEAD")) {
        out.putNextEntry(new ZipEntry(name));
        out.write("text".getBytes(StandardCharsets.US_ASCII));
      }
    }
    assertThat(names(read(zip, ALL))).containsExactly("Bücher/Märchen.txt");
  }

  /** As release 0.1.0 did it, for its runs. */
  @Test
  void shouldKeepTheDataOfRunsOfTheFirstRelease() throws IOException {
    write("data/a.txt", "a\r\nb");
    Files.createSymbolicLink(folder.resolve("data/link.txt"), folder.resolve("data/a.txt"));
    Document document =
        CorpusReader.ofFirstRelease(ALL, ReadProgress.NONE)
            .read(folder.resolve("data"))
            .corpus()
            .documents()
            .getFirst();
    assertThat(text(document)).isEqualTo("a\r\nb");
    assertThat(document).isEqualTo(new Document("data", "a.txt", document.bytes()));
  }

  @Test
  void shouldTakeTheSameDocumentsEveryTimeIfTheLimitLeavesSomeOut() throws IOException {
    for (int i = 0; i < 200; i++) {
      write("s" + i % 5 + "/f" + i + ".txt", "x".repeat(100));
    }
    LoadedCorpus once = read(folder, 5_000);
    LoadedCorpus again = read(folder, 5_000);
    assertThat(once.corpus().size()).isEqualTo(5_000);
    assertThat(names(once)).hasSize(50).isEqualTo(names(again));
    assertThat(once.corpus().sources()).hasSize(5);
    assertThat(once.notices())
        .map(Notice::line)
        .containsExactly(
            "read 5,000 bytes in 50 files, chosen by hash, and skipped 15,000 bytes in 150 files:"
                + " the limit is 5,000 bytes");
    // A smaller limit takes a part of what a larger one takes.
    assertThat(names(once)).containsAll(names(read(folder, 2_000)));
  }

  @Test
  void shouldReportProgress() throws IOException {
    for (int i = 0; i < 1_100; i++) {
      write("f" + i, "0123456789");
    }
    List<String> told = new ArrayList<>();
    new CorpusReader(
            ALL,
            "auto",
            (bytes, expected, documents) -> told.add(bytes + "/" + expected + " " + documents),
            Set.of())
        .read(folder);
    assertThat(told).containsExactly("5120/11000 512", "10240/11000 1024", "11000/11000 1100");
  }

  @Test
  void shouldNameTheFileAndTheReasonIfItCannotBeRead() throws IOException {
    refused(folder.resolve("missing.txt"), "missing.txt: there is no such file or folder");
    refused(write("empty.txt", ""), "empty.txt: it is empty");
    Files.delete(folder.resolve("empty.txt"));
    Path binary = folder.resolve("model.bin");
    Files.write(binary, "some text, then\0binary".getBytes(StandardCharsets.US_ASCII));
    refused(binary, "model.bin at byte 15: it is not text");
    refused(folder, "there is no text in its 1 files (1 not text, 0 empty");
    refused(Path.of("/dev/null"), "/dev/null: it is neither a file nor a folder");
  }

  @Test
  void shouldNameTheFileThatMayNotBeRead() throws IOException {
    Path locked = write("locked.txt", "text");
    Files.setPosixFilePermissions(locked, PosixFilePermissions.fromString("---------"));
    assumeThat(Files.isReadable(locked)).as("root may read everything").isFalse();
    refused(locked, "locked.txt: permission denied");
    refused(folder, "locked.txt: permission denied");
  }

  @Test
  void shouldNameTheEntryIfAZipIsDamaged() throws IOException {
    Path zip = zip(Map.of("a/one.txt", "one ".repeat(5_000), "b/two.txt", "two ".repeat(5_000)));
    byte[] bytes = Files.readAllBytes(zip);
    for (int i = 45; i < 55; i++) {
      bytes[i] ^= (byte) 0xFF;
    }
    Files.write(zip, bytes);
    assertThatThrownBy(() -> read(zip, ALL))
        .isInstanceOf(UnreadableDataException.class)
        .hasMessageContaining("cannot read data " + zip + "!");
    Files.write(zip, Arrays.copyOf(bytes, bytes.length - 30));
    refused(zip, "it is not a valid zip: ");
  }

  @Test
  void shouldReadTheJavaSourcesOfTheRunningJdk() throws IOException {
    Path home = Path.of(System.getProperty("java.home"));
    assumeThat(home.resolve("lib/src.zip")).as("this JDK's sources").isRegularFile();
    LoadedCorpus loaded = read(CorpusReader.jdkSources(), 2_000_000);
    assertThat(loaded.corpus().sources()).containsKeys("java.base", "java.desktop");
    assertThat(loaded.corpus().size()).isBetween(1_900_000L, 2_000_000L);
    assertThat(loaded.corpus().documents()).allSatisfy(d -> assertThat(d.name()).endsWith(".java"));
  }

  @Test
  void shouldSayHowToNameAFileIfTheJdkHasNoSources() {
    assertThatThrownBy(() -> CorpusReader.jdkSources(folder))
        .isInstanceOf(UnreadableDataException.class)
        .hasMessageContaining(folder.resolve("lib/src.zip").toString())
        .hasMessageContaining("this JDK has none")
        .hasMessageContaining("--data PATH");
  }

  @Test
  void shouldTreatUmlautsAsTextAndControlCharactersAsBinary() {
    assertThat(TextDetector.binaryAt("Größe\tund\r\nÄnderung".getBytes(StandardCharsets.UTF_8)))
        .isNegative();
    assertThat(TextDetector.binaryAt("Größe".getBytes(StandardCharsets.ISO_8859_1))).isNegative();
    assertThat(TextDetector.binaryAt("text".getBytes(StandardCharsets.UTF_16LE))).isEqualTo(1);
    assertThat(TextDetector.binaryAt(new byte[] {1, 2, 3, 'a', 'b'})).isZero();
    assertThat(TextDetector.binaryAt(new byte[0])).isNegative();
  }

  @Test
  void shouldRefuseAZeroLimit() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new CorpusReader(0, "auto", ReadProgress.NONE, Set.of()))
        .withMessage("maxBytes=0 (expected >= 1)");
  }

  private static LoadedCorpus read(Path path, long maxBytes) throws UnreadableDataException {
    return new CorpusReader(maxBytes, "auto", ReadProgress.NONE, Set.of()).read(path);
  }

  private static void refused(Path path, String message) {
    assertThatThrownBy(() -> read(path, ALL))
        .isInstanceOf(UnreadableDataException.class)
        .hasMessageStartingWith("cannot read data ")
        .hasMessageContaining(message);
  }

  private static List<String> names(LoadedCorpus loaded) {
    return loaded.corpus().documents().stream().map(Document::name).toList();
  }

  private static String text(Document document) {
    return new String(document.bytes(), StandardCharsets.UTF_8);
  }

  private Path write(String name, String content) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, content);
  }

  private Path zip(Map<String, String> entries) throws IOException {
    Path zip = folder.resolve("code.zip");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip))) {
      for (Map.Entry<String, String> entry : new TreeMap<>(entries).entrySet()) {
        out.putNextEntry(new ZipEntry(entry.getKey()));
        out.write(entry.getValue().getBytes(StandardCharsets.UTF_8));
      }
    }
    return zip;
  }
}
