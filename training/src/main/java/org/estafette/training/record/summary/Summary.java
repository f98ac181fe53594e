package org.estafette.training.record.summary;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apiguardian.api.API;
import org.estafette.training.migration.Retraction;
import org.estafette.training.record.extra.Extras;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/**
 * The results of a run: {@code summary.json}.
 *
 * @param strategy name of the algorithm
 * @param workers number of workers at the end
 * @param localSteps local steps between two exchanges, H
 * @param tokens trained on
 * @param seconds duration, in virtual time for simulated runs
 * @param tokensPerSecond mean throughput
 * @param finalLoss mean training loss of the last rounds, in nats
 * @param validationLoss at the end, in nats; null if it was not measured
 * @param validationAccuracy share of correctly classified validation samples at the end, 0 … 1;
 *     null if it was not measured or the model is not a classifier
 * @param pushes by outcome
 * @param staleness of the applied pushes
 * @param gain G = K·w·lr/(1−β): how far K equal pushes move the model in total. With weights by
 *     agreement and plain outer steps it is 1, although pushes that differ weigh more
 * @param checkpoint the last checkpoint, relative to the run folder; null if there is none
 * @param seed the run's seed
 * @param modelVersion updates of the global model
 * @param workerRestarts workers that were lost and replaced
 * @param exchanges of a run without a server; null with a server
 * @param wasted training in discarded rounds; null if there was none
 * @param workerLosses the training loss of each worker at the end; null before the first round
 * @param extras the fields of extensions
 * @param versions of the software, by name
 * @param jdk the Java virtual machine
 * @param machine on which the run was executed
 * @param fineTune the losses before and after; null for a run from scratch
 * @param estimatedMemoryBytes main memory that the run was expected to need on the coordinator's
 *     machine; null if there was no estimate
 * @param peakMemoryBytes the most that was resident in the coordinator's process, without processes
 *     that it started; null if unknown
 * @param links of the workers at the end, by worker; null if none has reported
 * @param plannedTokens the length that the run announced, or was changed to; null if the file lacks
 *     it
 * @param steps local steps of all workers together; null in the same case
 * @param doubts the workers that may have harmed the run
 * @param workerSteps the local steps of each worker since the start or the last resume; empty if
 *     the file lacks them
 * @param otherDataSteps the whole batches of the run that nodes took from data of their own, by
 *     host name; empty if there were none, or if the file lacks them
 * @param verdict on the run; null if the file lacks it
 * @param workerBatches the samples of {@code workerSteps}, counted in whole batches; empty if every
 *     step had a whole one
 * @param sourceLosses the validation loss on each source of a streamed text at the end; empty
 *     unless there are several
 */
@API(status = API.Status.STABLE)
public record Summary(
    String strategy,
    int workers,
    int localSteps,
    long tokens,
    double seconds,
    double tokensPerSecond,
    double finalLoss,
    @Nullable Double validationLoss,
    @Nullable Double validationAccuracy,
    Pushes pushes,
    Staleness staleness,
    double gain,
    @Nullable String checkpoint,
    long seed,
    long modelVersion,
    int workerRestarts,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Exchanges exchanges,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable DiscardedWork wasted,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable WorkerLosses workerLosses,
    @JsonAnyGetter @JsonAnySetter Map<String, Object> extras,
    SortedMap<String, String> versions,
    String jdk,
    MachineInfo machine,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable FineTuneResult fineTune,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long estimatedMemoryBytes,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long peakMemoryBytes,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Map<String, WorkerLink> links,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long plannedTokens,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long steps,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<WorkerDoubt> doubts,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Long> workerSteps,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Long> otherDataSteps,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Verdict verdict,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Double> workerBatches,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Double> sourceLosses) {

  /** Copies the collections. */
  public Summary {
    extras = Extras.copyOf(extras);
    extras = exchanges == null ? extras : Extras.copyOf(Retraction.withoutServer(extras));
    doubts = doubts == null ? List.of() : List.copyOf(doubts);
    workerSteps = copyInOrder(workerSteps);
    workerBatches = copyInOrder(workerBatches);
    sourceLosses = copyInOrder(sourceLosses);
    otherDataSteps =
        otherDataSteps == null
            ? Map.of()
            : Collections.unmodifiableMap(new TreeMap<>(otherDataSteps));
    versions = Collections.unmodifiableSortedMap(new TreeMap<>(versions));
  }

  private static <V> Map<String, V> copyInOrder(@Nullable Map<String, V> map) {
    return map == null ? Map.of() : Collections.unmodifiableMap(new LinkedHashMap<>(map));
  }

  /** The current JVM, in the format of {@link #jdk}. */
  public static String runningJdk() {
    return System.getProperty("java.vm.name")
        + " "
        + System.getProperty("java.runtime.version")
        + " ("
        + System.getProperty("java.vendor")
        + ")";
  }

  /** Sorts the versions. */
  public static SortedMap<String, String> versions(Map<String, String> versions) {
    return new TreeMap<>(versions);
  }

  /** The summary as indented JSON. */
  public String toJson() {
    try {
      return Json.PRETTY.writeValueAsString(this);
    } catch (IOException e) {
      throw new IllegalStateException("cannot serialize the summary", e);
    }
  }

  /**
   * Reads {@code summary.json}.
   *
   * @throws IOException if it cannot be read or is not a summary
   */
  public static Summary read(Path file) throws IOException {
    try {
      return Json.PRETTY.readValue(file.toFile(), Summary.class);
    } catch (IOException e) {
      throw new IOException("cannot read the summary " + file + ": " + e.getMessage(), e);
    }
  }
}
