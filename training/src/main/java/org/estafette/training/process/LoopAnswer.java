package org.estafette.training.process;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What the run answers to a {@link ScriptLoop}.
 *
 * @param refusal why the script cannot take part; empty if it can
 * @param width the batches of the run's steps, if the script must count its loop anew with them;
 *     otherwise 0
 * @param start the loop's first step
 * @param past whether the run has gone on to a later loop
 * @param done the run's steps that are in the model or were skipped
 * @param skipped those that earlier loops have left out
 * @param end the step after the loop's last; negative if it has none, or that is not known yet
 * @param scheduleSteps the length of the run's learning-rate schedule; 0 if it follows the tokens
 */
public record LoopAnswer(
    String refusal,
    int width,
    long start,
    boolean past,
    double done,
    long skipped,
    long end,
    long scheduleSteps) {
  /** That of a run that does not follow the loops of scripts. */
  public static final LoopAnswer NONE = new LoopAnswer("", 0, 0, false, 0, 0, -1, 0);

  /** Sends a script away. */
  public static LoopAnswer refused(String why) {
    return new LoopAnswer(why, 0, 0, false, 0, 0, -1, 0);
  }

  /** Has a script count its loop in steps of so many batches. */
  public static LoopAnswer recount(int width) {
    return new LoopAnswer("", width, 0, false, 0, 0, -1, 0);
  }

  /** Whether the run has taken note of the loop. */
  public boolean accepts() {
    return refusal.isEmpty() && width == 0;
  }

  /** The fields of the command {@code loop}. */
  Map<String, Object> command() {
    Map<String, Object> fields = new LinkedHashMap<>();
    if (!refusal.isEmpty()) {
      fields.put("refusal", refusal);
    } else if (width > 0) {
      fields.put("width", width);
    } else {
      fields.put("start", start);
      fields.put("past", past);
      fields.put("done", done);
      fields.put("skipped", skipped);
      fields.put("end", end < 0 ? null : end);
      fields.put("scheduled", scheduleSteps > 0);
    }
    return fields;
  }
}
