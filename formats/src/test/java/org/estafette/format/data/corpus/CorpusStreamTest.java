package org.estafette.format.data.corpus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.estafette.algorithm.data.Document;
import org.estafette.format.data.file.CsvForm;
import org.estafette.format.data.file.TextDetector;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.FileOptions;
import org.estafette.notice.Notice;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CorpusStreamTest {

  @TempDir Path folder;

  @Test
  void shouldReadAFileAsOneDocument() throws IOException {
    Path file = write("shakes.txt", "To be,\nor not\n");
    Loaded loaded = read(file);
    assertThat(loaded.documents()).hasSize(1);
    Document document = loaded.documents().getFirst();
    assertThat(document.name()).isEqualTo("shakes.txt");
    assertThat(text(document)).isEqualTo("To be,\nor not\n");
    assertThat(loaded.notices()).isEmpty();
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
    Loaded loaded = read(folder);
    String root = folder.getFileName().toString();
    assertThat(loaded.documents().stream().map(d -> d.source() + ":" + d.name()))
        .containsExactlyInAnyOrder(
            "a:a/one.txt", "b:b/deep/three.txt", "b:b/two.txt", root + ":top.txt");
    assertThat(names(loaded)).isEqualTo(names(read(folder)));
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
      Loaded loaded = read(path);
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
      Loaded loaded = read(file);
      assertThat(loaded.documents().getFirst().bytes()).as(form.getKey()).isEqualTo(expected);
    }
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
    for (Document document : read(zip).documents()) {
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
    assertThat(names(read(zip))).containsExactly("Bücher/Märchen.txt");
  }

  @Test
  void shouldNameTheFileAndTheReasonIfItCannotBeRead() throws IOException {
    refused(folder.resolve("missing.txt"), "missing.txt: there is no such file or folder");
    refused(write("empty.txt", ""), "empty.txt: there is no text in it");
    Files.delete(folder.resolve("empty.txt"));
    Path binary = folder.resolve("model.bin");
    Files.write(binary, "some text, then\0binary".getBytes(StandardCharsets.US_ASCII));
    refused(binary, "model.bin at byte 15: it is not text");
    refused(folder, "there is no text in model.bin");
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
    assertThatThrownBy(() -> read(zip))
        .isInstanceOf(UnreadableDataException.class)
        .hasMessageContaining("cannot read data " + zip + "!");
    Files.write(zip, Arrays.copyOf(bytes, bytes.length - 30));
    refused(zip, "it is not a valid zip: ");
  }

  @Test
  void shouldReadTheJavaSourcesOfTheRunningJdk() throws IOException {
    Path home = Path.of(System.getProperty("java.home"));
    assumeThat(home.resolve("lib/src.zip")).as("this JDK's sources").isRegularFile();
    Loaded loaded = read(DataPaths.jdkSources());
    assertThat(loaded.documents()).extracting(Document::source).containsOnly("java.base");
    assertThat(loaded.documents()).allSatisfy(d -> assertThat(d.name()).endsWith(".java"));
  }

  @Test
  void shouldSayHowToNameAFileIfTheJdkHasNoSources() {
    assertThatThrownBy(() -> DataPaths.jdkSources(folder))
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

  private record Loaded(List<Document> documents, List<Notice> notices) {}

  /** Reads up to 100 documents. */
  private static Loaded read(Path path) throws UnreadableDataException {
    FileOptions options =
        new FileOptions("text", "auto", Set.of(), true, CsvForm.Rules.BY_ROWS, true);
    try (CorpusStream corpus = CorpusStream.open(path, options)) {
      List<Document> documents = new ArrayList<>();
      corpus.read(document -> {
        ByteBuffer text = ByteBuffer.allocate((int) document.size());
        document.pieces().read(piece -> text.put(piece).hasRemaining());
        documents.add(new Document(document.source(), corpus.currentFile().name(), text.array()));
        return documents.size() < 100;
      });
      if (documents.isEmpty()) {
        throw corpus.withoutText();
      }
      return new Loaded(documents, corpus.notices());
    }
  }

  private static void refused(Path path, String message) {
    assertThatThrownBy(() -> read(path))
        .isInstanceOf(UnreadableDataException.class)
        .hasMessageStartingWith("cannot read data ")
        .hasMessageContaining(message);
  }

  private static List<String> names(Loaded loaded) {
    return loaded.documents().stream().map(Document::name).toList();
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
