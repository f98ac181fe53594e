package org.estafette.algorithm;

import java.util.List;
import org.apiguardian.api.API;
import org.estafette.notice.Require;

/**
 * Pushes that were queued together and belong to the same momentum period. They are applied in one
 * pass over memory, with the same result as one after another.
 *
 * @param members at least two, in order of arrival
 */
@API(status = API.Status.STABLE)
public record MergedPush(List<PseudoGradient> members) implements Update.Contribution {
  public MergedPush {
    members = List.copyOf(members);
    Require.argument(members.size() >= 2, "members=%s (expected >= 2)", members.size());
  }

  @Override
  public Header header() {
    return members.getFirst().header();
  }

  @Override
  public void discard() {
    members.forEach(PseudoGradient::discard);
  }
}
