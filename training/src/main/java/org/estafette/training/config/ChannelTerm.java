package org.estafette.training.config;

import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.key.SectionProvider;
import org.estafette.training.config.reference.DeclaredKeys;
import org.estafette.training.config.section.ChannelSection;

/** Chooses the length of Aeron's terms, which is at most {@code channel.term}. */
public final class ChannelTerm {
  /** The shortest term that is chosen. It fills 10 Gbit/s if a round trip takes 0.4 ms. */
  public static final int SHORT_TERM = 1 << 20;

  private ChannelTerm() {}

  /** Whether the term is not ours to shorten. */
  public static boolean hasFixedTerm(RunConfig config) {
    return config.isSet(ChannelSection.TERM.name())
        || !config.hasDefault(ChannelSection.TERM.name())
        || Extensions.any(
            SectionProvider.class,
            extension -> extension.sendsOtherTensors(DeclaredKeys.reader(config.source())));
  }

  /** The term for vectors of that size. Half a term may be in flight, which is then two of them. */
  public static int termFor(RunConfig config, long vectorBytes) {
    int most = config.network().channel().term();
    return hasFixedTerm(config)
        ? most
        : Math.clamp(8 * Long.highestOneBit(vectorBytes), SHORT_TERM, most);
  }
}
