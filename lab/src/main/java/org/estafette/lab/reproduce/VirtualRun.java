package org.estafette.lab.reproduce;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.notice.Texts;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.record.summary.BytesPerToken;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.simulation.SimulatedRun;

/**
 * The result of a configured run in virtual time.
 *
 * @param loss on validation data at the end
 * @param bytesPerToken between workers and server, both ways; NaN without a server
 * @param curve loss by time
 * @param trainingLosses of each push
 */
record VirtualRun(
    double loss, double seconds, double bytesPerToken, Series curve, List<Double> trainingLosses) {
  /**
   * @param name of the curve
   * @param settings overrides of the default configuration
   */
  static VirtualRun of(String name, Map<String, String> settings) throws UnreadableDataException {
    return of(name, ConfigReader.read(null, settings));
  }

  static VirtualRun of(String name, RunConfig config) throws UnreadableDataException {
    List<Double> seconds = new ArrayList<>();
    List<Double> losses = new ArrayList<>();
    List<Double> trainingLosses = new ArrayList<>();
    try (RunParts parts = RunBuilder.open(config, ReadProgress.NONE, notice -> {})) {
      RunMonitor monitor =
          new RunMonitor(
              config.tokens(),
              metric -> {
                if (metric instanceof Metric.ProgressPoint p && p.validationLoss() != null) {
                  seconds.add(p.seconds());
                  losses.add(p.validationLoss());
                } else if (metric instanceof Metric.PushRecord push) {
                  trainingLosses.add(push.loss());
                }
              });
      try (SimulatedRun run = new SimulatedRun(parts, monitor)) {
        run.start();
        run.run(() -> false, at -> {});
        run.validate();
        BytesPerToken bytes = monitor.now().updates().pushes().bytesPerToken();
        return new VirtualRun(
            Objects.requireNonNull(monitor.now().validated().validationLoss()),
            run.now(),
            bytes == null ? Double.NaN : bytes.pushes() + bytes.answers(),
            new Series(name, seconds, losses),
            trainingLosses);
      }
    }
  }

  static <T> T await(Future<T> run) {
    try {
      return run.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  /** When the loss first reached that value, interpolated between validations; NaN if never. */
  double secondsTo(double wanted) {
    double before = Double.NaN;
    for (int i = 0; i < curve.x().size(); i++) {
      double here = curve.y().get(i);
      if (here <= wanted) {
        double share = Double.isNaN(before) ? 1 : (before - wanted) / (before - here);
        double from = i == 0 ? 0 : curve.x().get(i - 1);
        return from + share * (curve.x().get(i) - from);
      }
      before = here;
    }
    return loss <= wanted ? seconds : Double.NaN;
  }

  @Override
  public String toString() {
    return Texts.format("loss %.3f after %,.0f s", loss, seconds);
  }
}
