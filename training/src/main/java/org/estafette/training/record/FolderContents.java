package org.estafette.training.record;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.training.record.summary.Summary;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a run folder.
 *
 * @param config the effective configuration as HOCON; empty if there is none
 * @param summary null if the run has not ended properly
 * @param metrics in the order in which they were written; see {@link MetricsDigest}
 * @param omittedEvents how many older events they lack
 */
public record FolderContents(
    String name,
    String config,
    @Nullable Summary summary,
    List<Metric> metrics,
    long omittedEvents) {
  public FolderContents {
    metrics = List.copyOf(metrics);
  }

  public static FolderContents load(RunFolder folder) throws IOException {
    MetricsDigest digest = MetricsDigest.of(folder.metrics());
    return new FolderContents(
        folder.name(),
        Files.exists(folder.config()) ? folder.readConfig() : "",
        hasSummary(folder, digest) ? Summary.read(folder.summary()) : null,
        digest.lines(),
        digest.omittedEvents());
  }

  /** A resumed run has the summary of its earlier end, which the resume may even have undone. */
  private static boolean hasSummary(RunFolder folder, MetricsDigest digest) throws IOException {
    return Files.exists(folder.summary())
        && !(digest.resumedSinceItStopped()
            && folder.metrics().toFile().lastModified() > folder.summary().toFile().lastModified());
  }

  public Stream<Metric.ProgressPoint> progress() {
    return only(Metric.ProgressPoint.class);
  }

  public Stream<Metric.PushRecord> pushes() {
    return only(Metric.PushRecord.class);
  }

  /** The events of workers. */
  Stream<Metric.WorkerEvent> events() {
    return only(Metric.WorkerEvent.class);
  }

  /** The phases of injected faults. */
  public Stream<Metric.FaultRecord> faults() {
    return only(Metric.FaultRecord.class);
  }

  private <T extends Metric> Stream<T> only(Class<T> kind) {
    return metrics.stream().filter(kind::isInstance).map(kind::cast);
  }
}
