package org.estafette.format.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Batching;
import org.estafette.algorithm.data.CountedValidation;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.method.OptionValues;

/** A folder of data files, opened as a run opens it, with a context of one token. */
public final class DataFolder {
  public static final Path RESOURCES =
      Path.of(System.getProperty("estafette.root"), "formats/src/test/resources");

  public final Path path;
  public final List<String> notices = new ArrayList<>();
  private final Path runs;

  public DataFolder(Path scratch) {
    this.path = scratch.resolve("data");
    this.runs = scratch.resolve("runs");
  }

  public Path write(String name, String content) throws IOException {
    return write(name, content.getBytes(UTF_8));
  }

  public Path write(String name, byte[] content) throws IOException {
    Files.createDirectories(path.resolve(name).getParent());
    return Files.write(path.resolve(name), content);
  }

  /** For training; the options are pairs of a key below {@code data} and its value. */
  public Dataset open(Path data, String... options) {
    return open(data, false, 1, 1, options);
  }

  /** For evaluation. */
  public Dataset measure(Path data, String... options) {
    return open(data, true, 1, 1, options);
  }

  public Dataset open(Path data, boolean measuring, int shards, int context, String... options) {
    return open(data.toString(), measuring, shards, context, options);
  }

  public Dataset open(String data, boolean measuring, int shards, int context, String... options) {
    notices.clear();
    Map<String, String> given = new TreeMap<>();
    for (int i = 0; i < options.length; i += 2) {
      given.put(options[i], options[i + 1]);
    }
    TextProvider provider = new TextProvider();
    return provider.open(
        new DatasetRequest(
            Map.of("path", data),
            shards,
            context,
            1,
            new Partition.Iid(),
            OptionValues.of(provider.methodInfo().options(), given),
            ReadProgress.NONE,
            notices::add,
            measuring,
            runs.toString(),
            Batching.DEFAULT));
  }

  public static long validationTokens(Dataset dataset) {
    return ((CountedValidation) dataset).validationSamples() + 1;
  }

  public static long tokens(Dataset dataset) {
    return dataset.shardTokens(0) + validationTokens(dataset);
  }

  /** The validation tokens but the first, in the order in which they are measured. */
  public static int[] targets(Dataset dataset) {
    Batch.Tokens batch = (Batch.Tokens) dataset.newBatch((int) validationTokens(dataset) - 1);
    dataset.fillValidation(batch, 0);
    return batch.targets();
  }
}
