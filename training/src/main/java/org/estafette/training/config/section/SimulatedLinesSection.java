package org.estafette.training.config.section;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.simulation.SimulationPlan.Line;
import org.estafette.simulation.SimulationPlan.Lines;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;
import org.jspecify.annotations.Nullable;

/** Reads {@code estafette.simulation.lines}. */
final class SimulatedLinesSection {
  private static final Option<Double> UPLOAD = rate("upload", "a worker's machine can send");
  private static final Option<Double> DOWNLOAD = rate("download", "a worker's machine can receive");
  private static final Option<Double> COORDINATOR_UPLOAD =
      rate("coordinator-upload", "the coordinator's machine can send");
  private static final Option<Double> COORDINATOR_DOWNLOAD =
      rate("coordinator-download", "the coordinator's machine can receive");
  private static final Option<Boolean> FIRST_BESIDE =
      Option.flag(
          "simulation.lines.first-beside",
          false,
          "The first worker is on the coordinator's machine, and reaches others over its line.");

  private static final Option<Boolean> GUESTS =
      Option.flag(
          "simulation.lines.guests",
          false,
          "The other machines are guests, whose messages to each other pass through the"
              + " coordinator.");

  static final Keys KEYS =
      new Keys()
          .section(
              "simulation.lines",
              "One line for each machine, which all its transfers share. It replaces"
                  + " simulation.bandwidth.")
          .add(UPLOAD, DOWNLOAD, COORDINATOR_UPLOAD, COORDINATOR_DOWNLOAD, FIRST_BESIDE, GUESTS);

  private SimulatedLinesSection() {}

  private static Option<Double> rate(String name, String what) {
    return Option.number(
        "simulation.lines." + name,
        0,
        Range.atLeast(0),
        "Bytes per second that " + what + "; 0 for infinite.");
  }

  /** Null if neither this section nor a node asks for lines. */
  static @Nullable Lines read(SectionReader v, int workers, List<SimulationSection.Node> nodes) {
    double upload = v.get(UPLOAD);
    double download = v.get(DOWNLOAD);
    Line usual = line(upload, download);
    Line coordinator = line(v.get(COORDINATOR_UPLOAD), v.get(COORDINATOR_DOWNLOAD));
    if (usual.equals(Line.UNLIMITED)
        && coordinator.equals(Line.UNLIMITED)
        && !v.get(FIRST_BESIDE)
        && !v.get(GUESTS)
        && nodes.stream().allMatch(node -> node.upload() == null && node.download() == null)) {
      return null;
    }
    List<Line> all = new ArrayList<>(Collections.nCopies(workers, usual));
    for (SimulationSection.Node node : nodes) {
      all.add(line(or(node.upload(), upload), or(node.download(), download)));
    }
    return new Lines(coordinator, all, v.get(FIRST_BESIDE), v.get(GUESTS));
  }

  private static double or(@Nullable Double given, double usual) {
    return given == null ? usual : given;
  }

  private static Line line(double upload, double download) {
    return new Line(
        upload == 0 ? Double.POSITIVE_INFINITY : upload,
        download == 0 ? Double.POSITIVE_INFINITY : download);
  }
}
