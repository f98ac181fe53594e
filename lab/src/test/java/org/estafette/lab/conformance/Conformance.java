package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replays every trace file of a folder. Prints one line per trace: file, name, worst difference,
 * tolerance, ok or FAIL. No replay depends on a file's particular values, so any file of the same
 * format can be replayed.
 */
public final class Conformance {
  private static final double TOLERANCE = 1e-9;

  /** Replays by name pattern; the first match is used. */
  private static final Map<Pattern, Trace.Replay> REPLAYS = new LinkedHashMap<>();

  static {
    REPLAYS.put(Pattern.compile("sync_.*"), RuleReplays::sync);
    REPLAYS.put(Pattern.compile("async_vanilla_.*"), RuleReplays::vanilla);
    REPLAYS.put(Pattern.compile("async_poly.*"), RuleReplays::discounted);
    REPLAYS.put(Pattern.compile("delayed_sgd.*"), RuleReplays::buffered);
    REPLAYS.put(Pattern.compile("dn_.*"), RuleReplays::delayedNesterov);
    REPLAYS.put(Pattern.compile("fedbuff.*"), RuleReplays::fedBuff);
    REPLAYS.put(Pattern.compile("delay_compensation.*"), RuleReplays::compensation);
    REPLAYS.put(Pattern.compile("invariants"), InvariantReplays::all);
    REPLAYS.put(Pattern.compile("dylu"), PaceReplays::dylu);
    REPLAYS.put(Pattern.compile("lr_schedule"), PaceReplays::schedule);
    REPLAYS.put(Pattern.compile("shard_sampling"), PaceReplays::shards);
    REPLAYS.put(Pattern.compile("streaming_fragments"), PaceReplays::streaming);
    REPLAYS.put(Pattern.compile("qsr_values"), QuadraticSyncReplays::values);
    REPLAYS.put(Pattern.compile("qsr_schedule_.*"), QuadraticSyncReplays::schedule);
    REPLAYS.put(Pattern.compile("schedule"), RunReplays::schedules);
    REPLAYS.put(Pattern.compile("faults"), FaultReplays::all);
    REPLAYS.put(Pattern.compile("quadratic_end_to_end"), RunReplays::quadratics);
    REPLAYS.put(Pattern.compile("muon_newton_schulz"), MuonReplays::iterations);
    REPLAYS.put(Pattern.compile("muon"), MuonReplays::steps);
    REPLAYS.put(Pattern.compile("muloco"), MuonReplays::rounds);
    REPLAYS.put(Pattern.compile("sparseloco"), SparseReplays::sparseLoCo);
    REPLAYS.put(Pattern.compile("snoo"), RuleReplays::singleWorker);
    FrontierInvariants.REPLAYS.forEach((name, replay) ->
        REPLAYS.put(Pattern.compile(Pattern.quote(FrontierInvariants.GROUP + "." + name)), replay));
    REPLAYS.put(Pattern.compile("qg_dsgdm"), SmallGraphReplays::quasiGlobal);
    REPLAYS.put(Pattern.compile("power_gossip_line\\d+_rank1"), SmallGraphReplays::powerGossip);
    REPLAYS.put(Pattern.compile("dsgd_.*"), SmallGraphReplays::decayingGains);
    REPLAYS.put(Pattern.compile("effective_neighbors_.*"), NeighbourReplays::effectiveNeighbours);
    REPLAYS.put(Pattern.compile("random_quadratic_best_rates"), NeighbourReplays::bestRates);
    REPLAYS.put(Pattern.compile("convex_relu_optimum"), ConvexReluReplays::optimum);
    REPLAYS.put(Pattern.compile("qsgd"), CompressionReplays::compressors);
    REPLAYS.put(Pattern.compile("d_ef_sgd"), CompressionReplays::errorFeedback);
    REPLAYS.put(Pattern.compile("saef"), CompressionReplays::stepAhead);
    REPLAYS.put(Pattern.compile("e3m0"), CompressionReplays::floatingPoint);
    REPLAYS.put(Pattern.compile("bingrad_orq"), LevelReplays::all);
    REPLAYS.put(Pattern.compile("streaming_diloco"), StreamingReplays::all);
    REPLAYS.put(Pattern.compile("powersgd_paper_.*"), PowerSgdReplays::paper);
    REPLAYS.put(Pattern.compile("powersgd_package_rank.*"), PowerSgdReplays::alternating);
    REPLAYS.put(Pattern.compile("laser_rank1_fixed_noise"), PowerSgdReplays::overTheAir);
    REPLAYS.put(Pattern.compile("laser_noise_mse"), PowerSgdReplays::noise);
    REPLAYS.put(Pattern.compile("halos"), RegionReplays::halos);
    REPLAYS.put(Pattern.compile("decoupled_diloco"), RegionReplays::fragments);
    REPLAYS.put(Pattern.compile("decoupled_diloco_rda"), RegionReplays::radialMean);
    REPLAYS.put(Pattern.compile("decoupled_diloco_quorum"), RegionReplays::quorum);
    REPLAYS.put(Pattern.compile("decoupled_diloco_weights"), RegionReplays::weights);
    REPLAYS.put(Pattern.compile("decoupled_diloco_grace"), RegionReplays::slack);
    REPLAYS.put(Pattern.compile("acpd_server"), RegionReplays::firstOfAll);
    REPLAYS.put(Pattern.compile("lessbit_option_B"), LessBitReplay::run);
    REPLAYS.put(Pattern.compile("fedopt_family"), FederatedReplays::servers);
    REPLAYS.put(Pattern.compile("local_newton_global_linesearch"), FederatedReplays::secondOrder);
    REPLAYS.put(Pattern.compile("ema_ramp"), FederatedReplays::average);
    REPLAYS.put(Pattern.compile("delayed_gradient"), FederatedReplays::delays);
    REPLAYS.put(Pattern.compile("core_full_alternation"), CoreReplays::alternation);
    REPLAYS.put(Pattern.compile("clars"), FederatedReplays::layerRates);
    REPLAYS.put(Pattern.compile("zo_prox"), FederatedReplays::zerothOrder);
    REPLAYS.put(Pattern.compile("stale_backprop.*"), StageReplays::staleBackprop);
    REPLAYS.put(Pattern.compile("wafl_least_squares_closed_form"), TransformReplays::wafl);
    REPLAYS.put(Pattern.compile("latent_adversarial"), TransformReplays::latent);
    REPLAYS.put(Pattern.compile("savic_.*"), LocalMethodReplays::savic);
    REPLAYS.put(Pattern.compile("delta_sgd_local.*"), LocalMethodReplays::deltaSgd);
    REPLAYS.put(Pattern.compile("delta_sgd_.*_rounds"), LocalMethodReplays::deltaSgdInRounds);
    REPLAYS.put(Pattern.compile("noisy_softmax.*"), NoisySoftmaxReplays::run);
    REPLAYS.put(Pattern.compile("coordinate_clip"), LocalMethodReplays::coordinateClip);
    REPLAYS.put(
        Pattern.compile("sgd_momentum_coordinate_clip"), LocalMethodReplays::clippedMomentum);
    REPLAYS.put(Pattern.compile("directional_sharpness"), LocalMethodReplays::sharpness);
    REPLAYS.put(Pattern.compile("tunability.*"), TunabilityReplays::all);
    REPLAYS.put(Pattern.compile("entropy_sgd_trace"), LocalMethodReplays::entropySgd);
    REPLAYS.put(
        Pattern.compile("entropy_sgd_quadratic_fixed_point"), LocalMethodReplays::entropyGradient);
    REPLAYS.put(Pattern.compile("delayed_nesterov"), LocalMethodReplays::delayedNesterov);
    REPLAYS.put(Pattern.compile("dipaco_outer_step"), PathReplays::outerStep);
    REPLAYS.put(Pattern.compile("adamw_trace"), LocalMethodReplays::adamW);
  }

  private Conformance() {}

  /** Replays the folder named by the first argument; exit status 1 if a trace failed. */
  public static void main(String[] args) throws IOException {
    if (args.length != 1 || args[0].equals("--help")) {
      System.out.println("usage: dev/conformance DIR   replays every trace file (*.json) in DIR");
      System.exit(args.length == 1 ? 0 : 2);
    }
    Path folder = Path.of(args[0]);
    if (!Files.isDirectory(folder)) {
      System.err.println(
          "dev/conformance: "
              + folder
              + " is not a folder (expected one with trace files, *.json)");
      System.exit(2);
    }
    int passed = 0;
    int failed = 0;
    List<String> unknown = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(f -> f.toString().endsWith(".json")).sorted().toList()) {
        for (Check check : replay(file, unknown)) {
          System.out.println(check.line(file.getFileName().toString()));
          if (check.ok()) {
            passed++;
          } else {
            failed++;
          }
        }
      }
    }
    summary(passed, failed, unknown).forEach(System.out::println);
    System.exit(failed == 0 ? 0 : 1);
  }

  /** The last lines: the traces that were not replayed, with the reason if there is one. */
  static List<String> summary(int passed, int failed, List<String> skipped) {
    List<String> lines = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    for (String trace : skipped) {
      LeftOut.reason(trace)
          .ifPresentOrElse(
              why -> lines.add("left out: " + trace + ": " + why),
              () -> unknown.add("not known: " + trace));
    }
    String counts =
        "%d passed, %d failed, %d left out, %d not known"
            .formatted(passed, failed, lines.size(), unknown.size());
    lines.addAll(unknown);
    lines.add(counts);
    return lines;
  }

  /**
   * Replays the traces of one file; those that nothing here can replay are named in {@code
   * unknown}.
   */
  static List<Check> replay(Path file, List<String> unknown) throws IOException {
    JsonNode root = new ObjectMapper().readTree(file.toFile());
    if (root.has("graphs")) {
      return TopologyReplays.all(root.get("graphs"), TOLERANCE, unknown);
    }
    if (QuadraticReplays.isTasks(root)) {
      return QuadraticReplays.tasks(root);
    }
    if (QuadraticReplays.isSweep(root)) {
      return QuadraticReplays.sweep(file, root, unknown);
    }
    if (RewardsFile.fits(root)) {
      return new RewardsFile(root).replay(file.getFileName().toString(), unknown);
    }
    if (RelayGossipFile.fits(root)) {
      return new RelayGossipFile(root).replay(file.getFileName().toString(), unknown);
    }
    JsonNode traces = root.path("oracles");
    if (traces.isArray()) {
      // A list of entries with a name, inputs and outputs of their own.
      List<Check> checks = new ArrayList<>();
      for (JsonNode entry : traces) {
        String name = entry.path("id").asText(entry.path("name").asText());
        checks.addAll(replay(new Trace(name, entry, root, TOLERANCE), file, unknown));
      }
      return checks;
    }
    if (!traces.path("common").has("deltas")) {
      unknown.add(file.getFileName() + " (a file of another form)");
      return List.of();
    }
    List<Check> checks = new ArrayList<>();
    traces
        .properties()
        .forEach(e -> {
          if (!e.getKey().equals("common")) {
            checks.addAll(
                replay(new Trace(e.getKey(), e.getValue(), traces, TOLERANCE), file, unknown));
          }
        });
    return checks;
  }

  private static List<Check> replay(Trace trace, Path file, List<String> unknown) {
    if (trace.name().equals(FrontierInvariants.GROUP)) {
      // Each identity belongs to another method, so each is a trace of its own.
      List<Check> checks = new ArrayList<>();
      for (Map.Entry<String, JsonNode> e : trace.entry().properties()) {
        String name = trace.name() + "." + e.getKey();
        checks.addAll(
            replay(new Trace(name, e.getValue(), trace.file(), TOLERANCE), file, unknown));
      }
      return checks;
    }
    for (Map.Entry<Pattern, Trace.Replay> e : REPLAYS.entrySet()) {
      if (e.getKey().matcher(trace.name()).matches()) {
        try {
          return e.getValue().run(trace);
        } catch (RuntimeException broken) {
          return List.of(
              new Check(
                  trace.name(), Double.POSITIVE_INFINITY, trace.tolerance(), broken.toString()));
        }
      }
    }
    unknown.add(file.getFileName() + " " + trace.name());
    return List.of();
  }
}
