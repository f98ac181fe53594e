package org.estafette.bench.seeds;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.bench.Benchmarks;
import org.estafette.platform.Platform;

/**
 * How surely and how soon each task is learned from rewards, seed by seed. A method is {@code
 * default}, or settings that are joined by {@code +}. Tasks that are not run stay in the file.
 */
public final class SeedsBench {
  private static final ObjectMapper JSON = new ObjectMapper();

  private SeedsBench() {}

  /** Runs one seed on each core. */
  public static void main(String[] args)
      throws IOException, InterruptedException, ExecutionException {
    Map<String, String> options = new LinkedHashMap<>();
    options.put("--out", "bench/results/seeds.json");
    options.put("--tasks", Task.ALL.stream().map(Task::name).collect(Collectors.joining(",")));
    options.put("--methods", "rewards.method=grpo,default");
    options.put("--seed", "1");
    options.put("--seeds", "12");
    Benchmarks.parse(args, options);
    Path out = Path.of(Objects.requireNonNull(options.get("--out")));
    Map<String, Map<String, List<Curve>>> tasks =
        Files.exists(out)
            ? JSON.convertValue(JSON.readTree(out.toFile()).path("tasks"), new TypeReference<>() {})
            : new LinkedHashMap<>();
    for (String name : Objects.requireNonNull(options.get("--tasks")).split(",", -1)) {
      tasks.put(name, measure(Task.named(name), options));
      Map<String, Object> report = Benchmarks.report("seeds");
      report.put("tasks", tasks);
      Benchmarks.write(out, report);
    }
  }

  private static Map<String, List<Curve>> measure(Task task, Map<String, String> options)
      throws IOException, InterruptedException, ExecutionException {
    List<String> ofTask = task.prepare();
    int first = Integer.parseInt(options.get("--seed"));
    Map<String, List<Future<Curve>>> begun = new LinkedHashMap<>();
    try (ExecutorService cores =
        Executors.newFixedThreadPool(Platform.current().machine().processors())) {
      // The methods take turns, so that they meet the same load and the same state of the compiler.
      for (int seed = first; seed < first + Integer.parseInt(options.get("--seeds")); seed++) {
        for (String method : Objects.requireNonNull(options.get("--methods")).split(",", -1)) {
          List<String> all = new ArrayList<>(ofTask);
          all.addAll(List.of("--workers=1", "--threads=1", "--device=cpu", "--seed=" + seed));
          Stream.of(method.split("\\+"))
              .filter(each -> !each.equals("default"))
              .forEach(setting -> all.add("--set=" + setting));
          begun
              .computeIfAbsent(method, _ -> new ArrayList<>())
              .add(cores.submit(() -> Curve.of(task, all)));
        }
      }
    }
    Map<String, List<Curve>> methods = new LinkedHashMap<>();
    for (var method : begun.entrySet()) {
      List<Curve> curves = new ArrayList<>();
      for (Future<Curve> run : method.getValue()) {
        curves.add(run.get());
      }
      methods.put(method.getKey(), curves);
      print(task, method.getKey(), curves);
    }
    return methods;
  }

  private static void print(Task task, String method, List<Curve> curves) {
    double target = task.target();
    System.out.printf(
        Locale.ROOT,
        "%s, %s: %d of %d miss %.2f; until then %.0f answers and %.2f s; from %.2f to %.3f: %s%n",
        task.name(),
        method,
        curves.stream().filter(curve -> !curve.reaches(target)).count(),
        curves.size(),
        target,
        geometricMean(curves, curve -> curve.until(target, curve.answers())),
        geometricMean(curves, curve -> curve.until(target, curve.seconds())),
        curves.getFirst().scores().getFirst(),
        curves.stream().mapToDouble(curve -> curve.scores().getLast()).average().orElseThrow(),
        curves.stream().map(curve -> Math.round(100 * curve.scores().getLast())).toList());
  }

  private static double geometricMean(List<Curve> curves, ToDoubleFunction<Curve> value) {
    return Math.exp(curves.stream().mapToDouble(value).map(Math::log).average().orElseThrow());
  }
}
