package org.estafette.training.record.summary;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/** What a user must know before relying on a run's model: the checkpoint to use, and findings. */
public record Verdict(Recommended recommended, List<Finding> findings) {
  public Verdict {
    findings = List.copyOf(findings);
  }

  /** Which of a run's models to use. */
  public enum Recommended {
    /** The last checkpoint. */
    @JsonProperty("last")
    LAST,
    /** The one in the folder {@code best}. */
    @JsonProperty("best")
    BEST,
    /** None was saved that is as good as the model that the run began with. */
    @JsonProperty("none")
    NONE
  }

  /**
   * @param kind a name for programs, such as "worse-than-start"; later releases may add others
   * @param text what was seen and what to do, in sentences
   */
  public record Finding(String kind, String text) {}

  /** The texts of the findings. */
  public List<String> warnings() {
    return findings.stream().map(Finding::text).toList();
  }
}
