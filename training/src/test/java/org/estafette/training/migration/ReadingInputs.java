package org.estafette.training.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.estafette.format.data.DataFolder;
import org.estafette.format.data.file.NumberedCorpus;

/** Writes small inputs that the versions of the reading rules read differently. */
final class ReadingInputs {
  private static final List<String> WORDS =
      List.of(
          "the", "girl", "saw", "a", "big", "dog", "cafe\u0301", "and", "ran", "home.", "x\u2581");

  private final Path dir;
  private final Random random = new Random(1);

  private ReadingInputs(Path dir) {
    this.dir = dir;
  }

  static void write(Path dir) throws IOException {
    ReadingInputs inputs = new ReadingInputs(dir);
    inputs.texts();
    inputs.records();
    inputs.tokens();
    inputs.streams();
    inputs.chats();
    inputs.tokenizers();
    inputs.crowdedZip();
  }

  private void texts() throws IOException {
    String book = lines(300, i -> i % 40 == 39 ? "<|endoftext|>" : words(9)).replace("\n", "\r\n");
    write("book.txt", book);
    write("book.txt.gz", book);
    write("other.txt", lines(40, _ -> words(9)));
    write("long.txt", lines(30_000, _ -> words(20)));
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(dir.resolve("a.zip")))) {
      for (int i = 0; i < 80; i++) {
        String name = (i % 2 == 0 ? "even/" : "odd/") + (i == 7 ? "." : "") + i + "e\u0301.txt";
        String text = lines(2 + i % 9, _ -> words(9));
        write("many/" + name.replace("e\u0301", ""), text);
        zip.putNextEntry(new ZipEntry(name));
        zip.write(text.getBytes(UTF_8));
      }
    }
    write("many/binary", "\0\1\2".repeat(50));
    write("many/empty.txt", "");
    write("many/run/config.conf", words(200));
    write("many/run/checkpoints/notes", words(20));
    Files.createSymbolicLink(dir.resolve("many/link.txt"), dir.resolve("other.txt"));
    for (String name : List.of("a.txt", "b.txt.gz", "c.txt.zst", "d.json")) {
      write("packed/" + name, lines(90, _ -> words(9)));
    }
    write("few/a.txt", lines(150, _ -> words(9)));
    write("few/b.txt", lines(20, _ -> words(9)));
    write("tiny.txt", lines(22, _ -> words(9)));
  }

  private void records() throws IOException {
    IntFunction<String> record = _ -> "{\"text\": \"" + words(12) + "\\r\\n" + words(5) + "\"}";
    write("set/train.jsonl", lines(200, record));
    write("set/validation.jsonl", lines(30, record));
    write("set/test.jsonl", lines(30, record));
    write("set/README.md", words(100));
    write("array.json", "[" + lines(200, i -> (i == 0 ? "" : ",") + record.apply(i)) + "]");
    write("padded.csv", "id, text\n" + lines(200, i -> i + ", " + words(12)));
    write("spaces.csv", "id,text\n" + lines(200, i -> i + ", " + words(12)));
    copy("data/groups.parquet", "groups.parquet");
  }

  private void tokens() throws IOException {
    write("bins/train.bin", tokens(20_000, 2, 0));
    write("bins/train_interval.bin", tokens(3000, 2, 0));
    write("bins/val.bin", tokens(1000, 2, 0));
    write("bins/test.bin", tokens(1000, 2, 0));
    write("bins/notes.txt", lines(100, _ -> words(9)));
    write("narrow.bin", tokens(30_000, 2, 0));
    write("wide.bin", tokens(30_000, 4, 0));
    write("llmc/a_train_1.bin", tokens(9000, 2, 20240520));
    write("llmc/a_train_2.bin", tokens(9000, 2, 20240520));
    write("llama3.bin", tokens(9000, 4, 20240801));
  }

  private byte[] tokens(int count, int width, int magic) {
    int header = magic == 0 ? 0 : 1024;
    ByteBuffer bytes = ByteBuffer.allocate(header + count * width).order(ByteOrder.LITTLE_ENDIAN);
    if (header > 0) {
      bytes.putInt(magic).putInt(width == 2 ? 1 : 7).putInt(count);
    }
    for (int i = 0; i < count; i++) {
      bytes.putShort(header + i * width, (short) (260 + random.nextInt(250)));
    }
    return bytes.array();
  }

  private void streams() throws IOException {
    write("stream.jsonl.gz", NumberedCorpus.text("a.jsonl", NumberedCorpus.documents(0, 1300)));
    write(
        "broken.jsonl",
        lines(3000, i -> i == 1500 ? "{\"text\": " : "{\"text\": \"" + words(20) + "\"}"));
  }

  private void chats() throws IOException {
    String chat =
        "{'messages':[{'role':'user','content':'%s'},{'role':'assistant','content':'%s'%s}%s]}";
    json("plain.jsonl", _ -> chat.formatted(words(4), words(4), "", ""));
    json("repeated.jsonl", i -> chat.formatted("Q" + i % 30, words(4), "", ""));
    String more = ",{'role':'user','content':'Why'},{'role':'assistant','content':'So'}";
    json(
        "marked.jsonl",
        i ->
            chat.formatted(
                words(4), "<think>a</think>" + words(4), i % 3 == 0 ? ",'loss':0" : "", more));
    json(
        "pairs.jsonl",
        i -> "{'prompt':'Q%d','chosen':'%s','rejected':'no'}".formatted(i, words(4)));
    json(
        "verl.jsonl",
        i -> "{'prompt':'Q%d','answer':'1','reward_model':{'ground_truth':'2'}}".formatted(i));
    write("chats.csv", "prompt, completion\n" + lines(90, _ -> words(4) + ", " + words(4)));
    copy("chats/json.parquet", "json.parquet");
  }

  private void tokenizers() throws IOException {
    for (String name : List.of("tokenizer.json", "tokenizer_config.json")) {
      copy("tokenizers/stories260K/" + name, "llama/" + name);
      copy("chats/tokenizer/" + name, "chat/" + name);
      copy("chats/tokenizer/" + name, "qwen/" + name);
    }
    copy("chats/tokenizer/tokenizer.json", "mixtral/tokenizer.json");
    write("mixtral/tokenizer_config.json", "{\"tokenizer_class\": \"Qwen2Tokenizer\"}");
    write("mixtral/config.json", "{\"model_type\": \"mixtral\"}");
    copy("chats/qwen3.jinja", "qwen/chat_template.jinja");
  }

  /** Files that are not text give their part of a limit back only now and then. */
  private void crowdedZip() throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(dir.resolve("b.zip")))) {
      for (int i = 0; i < 1500; i++) {
        zip.putNextEntry(new ZipEntry(i + ".txt"));
        zip.write((words(9) + (i % 5 == 0 ? "\0" : "\n")).getBytes(UTF_8));
      }
    }
  }

  private String words(int count) {
    return IntStream.range(0, count)
        .mapToObj(_ -> WORDS.get(random.nextInt(WORDS.size())))
        .collect(Collectors.joining(" "));
  }

  private static String lines(int count, IntFunction<String> line) {
    return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining("\n", "", "\n"));
  }

  private void json(String name, IntFunction<String> singleQuoted) throws IOException {
    write(name, lines(90, singleQuoted).replace('\'', '"'));
  }

  private void copy(String resource, String name) throws IOException {
    write(name, Files.readAllBytes(DataFolder.RESOURCES.resolve(resource)));
  }

  private void write(String name, String text) throws IOException {
    write(name, text.getBytes(UTF_8));
  }

  private void write(String name, byte[] content) throws IOException {
    Path file = dir.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.write(file, NumberedCorpus.packed(name, content));
  }
}
