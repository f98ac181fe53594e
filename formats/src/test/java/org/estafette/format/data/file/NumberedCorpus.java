package org.estafette.format.data.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.Zstd;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Batching;
import org.estafette.algorithm.data.CorpusBlocks;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.cache.UserCache;
import org.estafette.format.data.ColumnFiles;
import org.estafette.format.data.TextProvider;
import org.estafette.format.data.stream.CorpusFaults;
import org.estafette.format.data.stream.StreamedCorpus;
import org.estafette.format.hub.LocalHub;

/** Writes corpora of numbered documents and streams them, with bytes as tokens. */
public final class NumberedCorpus implements AutoCloseable {
  public static final int CONTEXT = 4096;

  private static final Pattern NUMBER = Pattern.compile("<(\\d+)>");

  public final Path set;
  public final LocalHub hub;
  public final List<String> notices = new CopyOnWriteArrayList<>();
  public final AtomicLong progress = new AtomicLong();
  private final Path dir;
  private final List<StreamedText> opened = new ArrayList<>();

  public NumberedCorpus(Path dir) throws IOException {
    this.dir = dir;
    this.set = Files.createDirectories(dir.resolve("set"));
    this.hub = new LocalHub(true);
    hub.use(dir.resolve("home"));
    hub.set(UserCache.VARIABLE, dir.resolve("cache").toString());
  }

  /** Each has about 1,000 random letters, which compress to 600 bytes. */
  public static List<String> documents(int from, int count) {
    SplittableRandom random = new SplittableRandom(from);
    return IntStream.range(from, from + count)
        .mapToObj(number -> {
          StringBuilder text = new StringBuilder("<" + number + ">");
          random.ints(900 + number % 200, 'a', 'z' + 1).forEach(text::appendCodePoint);
          return text.toString();
        })
        .toList();
  }

  /** The documents in the form that the name of a file stands for, uncompressed. */
  public static byte[] text(String name, List<String> documents) {
    String text =
        switch (DataFile.extension(name)) {
          case "txt" -> String.join("\n", documents) + "\n";
          case "csv" ->
              documents.stream()
                  .map(one -> "5\" wide,\"\"\"a,\n" + one + "\"\n")
                  .collect(Collectors.joining("", "size,text\n", ""));
          case "json" ->
              documents.stream()
                  .map(one -> " {\n  \"a\": [{}],\n  \"text\": \"\\\"},\\\\" + one + "\"\n }")
                  .collect(Collectors.joining(",\n", "[\n", "\n]"));
          default ->
              documents.stream()
                  .map(one -> "{\"text\": \"" + one + "\"}\n")
                  .collect(Collectors.joining());
        };
    return text.getBytes(UTF_8);
  }

  /** Compressed as the name says. */
  public static byte[] packed(String name, byte[] text) throws IOException {
    if (!name.endsWith(".gz")) {
      return name.endsWith(".zst") ? Zstd.compress(text, 1) : text;
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(text);
    }
    return bytes.toByteArray();
  }

  public Path write(String name, int from, int count) throws IOException {
    List<String> documents = documents(from, count);
    return Files.write(
        set.resolve(name),
        name.endsWith(".parquet")
            ? ColumnFiles.parquet(documents)
            : packed(name, text(name, documents)));
  }

  /** Files "train-0" and so on, with so many documents each. */
  public void writeAll(String extension, int files, int documents) throws IOException {
    for (int file = 0; file < files; file++) {
      write("train-" + file + extension, file * documents, documents);
    }
  }

  public String publish() throws IOException {
    return "org/set@" + hub.publish("datasets/org/set", "main", set);
  }

  public DatasetRequest request(String machine, Object path, Object... options) {
    Map<String, Object> given =
        new TreeMap<>(Map.of("stream", "on", "cache", dir.resolve(machine).toString()));

    for (int i = 0; i < options.length; i += 2) {
      given.put((String) options[i], options[i + 1]);
    }
    return new DatasetRequest(
        Map.of("path", path.toString()),
        1,
        CONTEXT,
        1,
        new Partition.Iid(),
        OptionValues.of(new TextProvider().methodInfo().options(), given),
        (_, _, _) -> progress.incrementAndGet(),
        notices::add,
        false,
        dir.resolve("runs").toString(),
        Batching.DEFAULT);
  }

  public StreamedText open(Object path, Object... options) throws IOException {
    opened.add(StreamedCorpus.open(request("coordinator", path, options)));
    return opened.getLast();
  }

  /** A node with a cache of its own, which asks for files as it does over a network. */
  public StreamedText join(Object path, StreamedText run) throws IOException {
    StreamedCorpus coordinator = corpus(run);
    opened.add(
        StreamedCorpus.join(
            request("node", path),
            (name, from) ->
                coordinator.receive(name)
                    ? InputStream.nullInputStream()
                    : Objects.requireNonNull(coordinator.serve(name, from, true))));
    return opened.getLast();
  }

  public static StreamedCorpus corpus(StreamedText text) {
    return (StreamedCorpus) text.corpus();
  }

  public static int blocks(StreamedText text) {
    return text.corpus().sources().getFirst().tokens().length;
  }

  /** The tokens of a block, of the first with those that are held out. */
  public static int[] tokens(StreamedText text, int block) {
    CorpusBlocks.Source source = text.corpus().sources().getFirst();
    if (source.tokens()[block] == 0) {
      return new int[0];
    }
    long count = text.corpus().tokens(0, block) + (block == 0 ? source.heldOut() : 0);
    int[] tokens = new int[(int) count];
    text.corpus().read(0, block, 0, tokens.length, tokens, 0);
    return tokens;
  }

  /** The numbers of the documents in a block. */
  public static List<Integer> numbers(StreamedText text, int block) {
    return NUMBER
        .matcher(new ByteTokenizer().decode(tokens(text, block)))
        .results()
        .map(found -> Integer.valueOf(found.group(1)))
        .toList();
  }

  /** The same of all blocks, sorted. */
  public static List<Integer> numbers(StreamedText text) {
    return IntStream.range(0, blocks(text))
        .boxed()
        .flatMap(block -> numbers(text, block).stream())
        .sorted()
        .toList();
  }

  public static List<Integer> range(int from, int to) {
    return IntStream.range(from, to).boxed().toList();
  }

  /** The windows of one pass. */
  public static List<String> pass(StreamedText text) {
    Batch.Tokens batch = (Batch.Tokens) text.newBatch(1);
    return IntStream.range(0, (int) text.stepsOfEpochs(0, 1, 1))
        .mapToObj(step -> {
          text.fill(batch, 0, step);
          return text.tokenizer().decode(batch.inputs());
        })
        .toList();
  }

  public static CorpusFaults.State faults(StreamedText text) {
    return corpus(text).faults().changes().orElse(new CorpusFaults.State("", "", ""));
  }

  @Override
  public void close() {
    opened.forEach(StreamedCorpus::close);
    hub.close();
  }
}
