package org.estafette.algorithm.stage;

import java.util.Optional;
import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;

/** Creates a schedule; {@code estafette.stages.schedule} gives its name or its class. */
@API(status = API.Status.STABLE)
public interface ScheduleProvider extends MethodProvider {
  /** The length of the queues between stages, an option of the schedules that have some. */
  Option<Integer> QUEUE =
      Option.integer(
          "queue",
          1,
          Range.within(0, 16),
          "Micro-batches that can wait between two stages, in each direction. Longer queues even"
              + " out changing speeds, and make gradients staler.");

  /**
   * Creates the schedule.
   *
   * @throws IllegalArgumentException if options contradict each other; the message should name them
   */
  Schedule create(OptionValues options);

  /** The name of the inner optimizer in place of AdamW, for runs that name none; may be empty. */
  default Optional<String> optimizer() {
    return Optional.empty();
  }
}
