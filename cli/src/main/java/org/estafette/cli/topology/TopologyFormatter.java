package org.estafette.cli.topology;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.estafette.cli.topology.TopologyReport.Assessment;
import org.estafette.cli.topology.TopologyReport.Averaging;
import org.estafette.cli.topology.TopologyReport.Neighbours;
import org.estafette.cli.topology.TopologyReport.Relay;
import org.estafette.cli.topology.TopologyReport.Shape;
import org.jspecify.annotations.Nullable;

/** Formats a report as text: one line per value, with its meaning. */
final class TopologyFormatter {
  private final List<String> lines = new ArrayList<>();

  private TopologyFormatter() {}

  static List<String> of(TopologyReport report) {
    TopologyFormatter text = new TopologyFormatter();
    text.shape(report);
    Averaging averaging = report.averaging();
    if (averaging == null) {
      text.lines.add(
          "averaging: skipped, computing eigenvalues for n=" + report.n() + " takes too long");
    } else {
      text.averaging(averaging, report.n());
    }
    report.relays().forEach(text::relay);
    text.advice(report.advice());
    return text.lines;
  }

  private void shape(TopologyReport report) {
    Shape s = report.shape();
    String degree =
        s.minDegree() == s.maxDegree()
            ? String.valueOf(s.minDegree())
            : s.minDegree() + " to " + s.maxDegree();
    lines.add(report.kind() + ", n=" + report.n());
    fact("edges", s.edges(), s.tree() ? "a tree" : "");
    fact("degree", degree, "neighbours of a node");
    Double mean = s.meanDistance();
    if (s.diameter() != null && mean != null) {
      fact("diameter", s.diameter(), "hops at most, " + f("%.3f", mean) + " on average");
    } else {
      fact("parts", s.parts(), "not connected");
    }
  }

  private void averaging(Averaging a, int n) {
    lines.add("averaging with " + a.weights());
    if (a.period() > 1) {
      fact("period", a.period(), "averaging steps to the exact mean");
    }
    eigenvalue("λ₂", a.lambda2(), "");
    eigenvalue("λ_min", a.lambdaMin(), "D² needs it above −0.3333");
    eigenvalue("spectral gap", a.spectralGap(), "");
    a.effectiveNeighbours()
        .forEach((gamma, found) ->
            fact("n_W(" + gamma + ")", f("%.2f", found.mean()), neighbours(found, n)));
    fact(
        "toy problem",
        f("%.4f", a.toy().bestRate()),
        f(
            "best rate, at step size %.4f (ζ=%.0f; alone %.4f, all together %.4f)",
            a.toy().bestStepSize(), a.toy().zeta(), a.toy().alone(), a.toy().complete()));
  }

  private static String neighbours(Neighbours found, int n) {
    return f("effective neighbours of %d; worst node %.2f", n, found.worst());
  }

  private void eigenvalue(String name, @Nullable Double value, String meaning) {
    if (value != null) {
      // Rounding below 5e-5 would print as -0.0000.
      fact(name, f("%.4f", Math.abs(value) < 5e-5 ? 0.0 : value), meaning);
    }
  }

  private void relay(Relay r) {
    lines.add("relay over " + r.over());
    fact("τ_max", r.tauMax(), "rounds of delay at most; overlapped " + r.tauMaxOverlapped());
    fact(
        "κ",
        f("%.3f", r.correction()),
        f(
            "times slower than SGD: multiply the step size by it; overlapped %.3f",
            r.correctionOverlapped()));
    if (r.mixing() != null) {
      fact(
          "m/p",
          f("%.1f", r.mixing().ratio()),
          f("with overlap: mixing rate p=%.4f, m=%d rounds", r.mixing().p(), r.mixing().m()));
    }
  }

  /** Methods with the same assessment share a line. */
  private void advice(Map<String, Assessment> advice) {
    Map<Assessment, List<String>> grouped = new LinkedHashMap<>();
    advice.forEach((method, j) -> grouped.computeIfAbsent(j, k -> new ArrayList<>()).add(method));
    if (!grouped.isEmpty()) {
      lines.add("advice");
    }
    grouped.forEach((j, methods) -> {
      String who = String.join(", ", methods);
      lines.add(f("  %-8s %s%s", j.verdict(), who, j.reason() == null ? "" : ": " + j.reason()));
      if (j.remedy() != null) {
        lines.add(f("  %-8s → %s", "", j.remedy()));
      }
    });
  }

  private void fact(String name, Object value, String meaning) {
    lines.add(f("  %-14s %9s  %s", name, value, meaning).stripTrailing());
  }

  private static String f(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}
