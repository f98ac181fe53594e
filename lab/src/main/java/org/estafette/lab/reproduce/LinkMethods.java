package org.estafette.lab.reproduce;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.Experiment.Progress;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Table;

/** Our default against the published methods for poor links, each with tuned settings. */
final class LinkMethods {
  private LinkMethods() {}

  static Experiment on(String text) {
    return new LinkExperiment(
        "link-methods",
        "On poor links, the default reaches a loss at least as soon as delayed Nesterov,"
            + " SparseLoCo, Streaming DiLoCo and HeLoCo, each tuned.",
        text,
        null,
        LinkMethods::measure);
  }

  private static ExperimentResult measure(LinkRuns runs, Effort effort, Progress progress) {
    List<PublishedMethod> methods =
        Stream.of(PublishedMethod.values()).filter(m -> m != PublishedMethod.DILOCO).toList();
    List<Claim> claims = new ArrayList<>();
    List<List<Object>> rows = new ArrayList<>();
    Workload work = Workload.tiny(effort.quick() ? 250 : 1000);
    List<LinkCase> cases =
        Stream.of(LinkCase.FOUR, LinkCase.SIXTEEN)
            .flatMap(crowd ->
                Stream.of(LinkCase.Line.GIGABIT, LinkCase.Line.OFFICE)
                    .map(line -> new LinkCase(crowd, line, work)))
            .toList();
    LoneMachine alone = LoneMachine.tuned(runs, work);
    for (LinkCase links : effort.quick() ? cases.subList(0, 1) : cases) {
      Map<PublishedMethod, Future<LinkRuns.Speedups>> started = new LinkedHashMap<>();
      methods.forEach(method ->
          started.put(
              method,
              runs.measure(links, () -> method.tune(links, runs, alone), alone, runs.seeds())));
      LinkRuns.Speedups ours = VirtualRun.await(runs.measure(links, Map::of, alone, runs.seeds()));
      progress.line(links + ", the default: " + ours);
      rows.add(List.of(links.toString(), "the default", ours.mean(), ours.toString(), ""));
      started.forEach((method, future) -> {
        LinkRuns.Speedups theirs = VirtualRun.await(future);
        String tuned = method.describe(links, theirs.settings());
        progress.line(links + ", " + method.title + ": " + theirs + " with " + tuned);
        rows.add(List.of(links.toString(), method.title, theirs.mean(), theirs.toString(), tuned));
      });
      PublishedMethod best =
          Collections.max(methods, Comparator.comparingDouble(m -> mean(started, m)));
      claims.add(
          Claim.goal(
              links + ": the default is at least as soon as each published method",
              text("%.2f against %.2f for %s", ours.mean(), mean(started, best), best.title),
              ours.mean() >= mean(started, best)));
    }
    Table table =
        new Table(
            "methods",
            "The speedup over the fastest machine alone",
            List.of("case", "method", "speedup", "each seed", "tuned settings"),
            rows);
    return new ExperimentResult(claims, List.of(table), List.of());
  }

  private static double mean(
      Map<PublishedMethod, Future<LinkRuns.Speedups>> started, PublishedMethod method) {
    return VirtualRun.await(Objects.requireNonNull(started.get(method))).mean();
  }
}
