package org.estafette.training.record.summary;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts of pushes by outcome.
 *
 * @param accepted applied one by one
 * @param merged applied together with others because of a backlog
 * @param refused not applied, by reason
 * @param bytesPerToken traffic of pushes and answers; null if unknown
 */
public record Pushes(
    long accepted,
    long merged,
    SortedMap<String, Long> refused,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable BytesPerToken bytesPerToken) {
  public static final Pushes NONE = new Pushes(0, 0, Map.of());

  public Pushes {
    refused = Collections.unmodifiableSortedMap(new TreeMap<>(refused));
  }

  /** Counts without traffic figures. */
  public Pushes(long accepted, long merged, Map<String, Long> refused) {
    this(accepted, merged, new TreeMap<>(refused), null);
  }

  public Pushes with(@Nullable BytesPerToken cost) {
    return new Pushes(accepted, merged, refused, cost);
  }

  /** Number of pushes that were not applied. */
  public long refusals() {
    return refused.values().stream().mapToLong(Long::longValue).sum();
  }

  public long total() {
    return accepted + merged + refusals();
  }
}
