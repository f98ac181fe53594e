package org.estafette.training.record.summary;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.estafette.format.data.file.Phrases;
import org.jspecify.annotations.Nullable;

/**
 * A fine-tune's scores on the same held-out questions.
 *
 * @param name of the score, such as "exact"
 * @param before of the untrained model; null if it is not measured
 * @param after of the final model; likewise
 * @param output what a reward function has printed, shortened
 * @param failure why a score is missing, in several lines; null if none has failed
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TaskScores(
    String name,
    @Nullable TaskScore before,
    @Nullable TaskScore after,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> output,
    @Nullable String failure) {
  /** Stored scores may lack the output. */
  public TaskScores {
    output = Objects.requireNonNullElse(output, List.of());
  }

  /** Sentences on the answers that were cut off, empty or left out, and on a failure. */
  @JsonProperty(access = JsonProperty.Access.READ_ONLY)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public List<String> warnings() {
    return Stream.concat(ScoreWarnings.of(this).stream(), Stream.ofNullable(failure)).toList();
  }

  /** Both in words. */
  @Override
  public String toString() {
    TaskScore any = after != null ? after : before;
    return shown(before, after)
        + " before, "
        + shown(after, before)
        + " after, by "
        + name
        + (any == null ? "" : " on " + Phrases.count(any.answers(), "held-out answer"));
  }

  static String shown(@Nullable TaskScore score, @Nullable TaskScore other) {
    return score == null ? "not measured" : score.beside(other);
  }
}
