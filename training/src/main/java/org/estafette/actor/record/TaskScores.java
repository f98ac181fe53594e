package org.estafette.actor.record;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Locale;
import java.util.Objects;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * A fine-tune's scores on the same held-out questions.
 *
 * @param name of the score, such as "exact"
 * @param before of the untrained model; null if it is not measured
 * @param after of the final model; likewise
 */
@API(status = API.Status.STABLE)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TaskScores(String name, @Nullable TaskScore before, @Nullable TaskScore after) {
  /** Both in words. */
  @Override
  public String toString() {
    TaskScore any = after != null ? after : before;
    return Objects.toString(before, "not measured")
        + " before, "
        + Objects.toString(after, "not measured")
        + " after, by "
        + name
        + (any == null
            ? ""
            : String.format(
                Locale.ROOT,
                " on %,d held-out answer%s",
                any.answers(),
                any.answers() == 1 ? "" : "s"))
        + (after == null || after.unended() == 0
            ? ""
            : String.format(Locale.ROOT, ", of which %,d did not end", after.unended()));
  }
}
