package org.estafette.actor.cluster;

import java.util.function.LongSupplier;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.key.SectionProvider;
import org.estafette.training.config.section.GatewaySection;
import org.estafette.training.plan.EngineKind;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the cluster of a run with a server within what its coordinator can admit. Members keep
 * connections to each other, whose number grows with the square of theirs. Thread-safe.
 */
final class MemberLimit {

  /** A node that was admitted so long ago is in the cluster, or will not come. */
  private static final long ENTRY_NANOS = 30_000_000_000L;

  /** At most this many own slices of the direct exchange, so further members would save little. */
  private static final int MOST = 32;

  private final boolean applies;

  /** The limit, which counts the coordinator. Twelve joins at once kept two cores busy a minute. */
  private final int most;

  private final LongSupplier members;
  private final LongSupplier nanoTime;
  private long expected;
  private long admittedAt;

  MemberLimit(RunConfig config, int cores, LongSupplier members, LongSupplier nanoTime) {
    this.applies =
        !config.withoutServer()
            && config.network().gateway().direct() != GatewaySection.Direct.ALWAYS
            && !EngineKind.of(config).dividesModel()
            && Extensions.all(SectionProvider.class).stream()
                .flatMap(extension -> extension.withoutGuests().stream())
                .allMatch(config::hasDefault);
    this.most = Math.clamp(2L * cores, 4, MOST);
    this.members = members;
    this.nanoTime = nanoTime;
  }

  /** Counts a node in that could also be a guest, or says why it is to be one. */
  synchronized @Nullable String admit() {
    long now = nanoTime.getAsLong();
    expected = Math.max(members.getAsLong(), now - admittedAt < ENTRY_NANOS ? expected : 0);
    if (applies && expected >= most) {
      return "the cluster has " + most + " members already (gateway.direct = always admits more)";
    }
    expected++;
    admittedAt = now;
    return null;
  }
}
