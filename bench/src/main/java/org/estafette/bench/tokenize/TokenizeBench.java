package org.estafette.bench.tokenize;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.IoUtil;
import org.estafette.bench.Benchmarks;
import org.estafette.bench.Machine;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.run.RunBuilder;

/**
 * Tokenizes a text as a run does at its start: {@code dev/bench tokenize TEXT TOKENIZER [FILE]}.
 * Every round reloads the tokenizer, which is not timed, and uses an empty cache; the first round
 * includes JIT warm-up.
 */
public final class TokenizeBench {
  private static final int ROUNDS = 4;

  private TokenizeBench() {}

  /** Runs the benchmark and writes its results. */
  public static void main(String[] args) throws IOException, InterruptedException {
    if (args.length < 2) {
      throw new IllegalArgumentException(
          args.length + " arguments (expected TEXT TOKENIZER [FILE])");
    }
    Path text = Path.of(args[0]);
    List<Double> rates = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      rates.add(1e3 * Files.size(text) / nanos(text, args[1]));
    }
    Map<String, Object> report = Benchmarks.report("tokenize");
    report.put("commit", Machine.commit());
    report.put("bytes", Files.size(text));
    report.put("tokenizer", String.valueOf(Path.of(args[1]).getFileName()));
    report.put("megabytes_per_second_by_round", rates);
    report.put("wanted_megabytes_per_second", 5);
    System.out.println(Benchmarks.json(report));
    Benchmarks.write(Path.of(args.length > 2 ? args[2] : "bench/results/tokenize.json"), report);
  }

  /** From the first report of progress to the last. */
  private static long nanos(Path text, String tokenizer) throws IOException {
    Path cache = Files.createTempDirectory("tokens");
    List<Long> reported = new ArrayList<>();
    try {
      RunConfig config =
          ConfigReader.read(
              null,
              Map.of(
                  "data.path", ConfigUtil.quoteString(text.toString()),
                  "data.tokenizer", ConfigUtil.quoteString(tokenizer),
                  "data.cache", ConfigUtil.quoteString(cache.toString())));
      RunBuilder.open(config, (_, _, _) -> reported.add(System.nanoTime()), _ -> {}).close();
    } finally {
      IoUtil.delete(cache.toFile(), false);
    }
    return reported.getLast() - reported.getFirst();
  }
}
