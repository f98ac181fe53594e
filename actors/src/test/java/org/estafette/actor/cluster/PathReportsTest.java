package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class PathReportsTest implements PathReports.Probes {
  private final PathReports reports = new PathReports();
  private final List<String> told = new ArrayList<>();
  private final Set<String> dead = new HashSet<>();
  private final Set<String> back = new HashSet<>();

  @Override
  public boolean coordinatorReaches(String udp) {
    return !dead.contains(udp);
  }

  @Override
  public boolean thisNodeReaches(String udp) {
    return back.contains(udp);
  }

  private void review(Map<String, Integer> bad) throws IOException {
    for (int i = 0; i < 10; i++) {
      reports.review(bad, this, (udp, packets) -> told.add(udp + " " + packets));
    }
  }

  @Test
  void shouldBlameNoPathForAMemberThatIsDeadOrWasFrozen() throws IOException {
    dead.add("a:1");
    back.add("b:1");
    review(Map.of("a:1", 0, "b:1", 0, "c:1", 0));
    assertThat(told).containsExactly("c:1 0");
  }

  @Test
  void shouldTellEachChangeOnce() throws IOException {
    review(Map.of("a:1", 1216));
    review(Map.of("a:1", 0));
    review(Map.of());
    review(Map.of("a:1", 0));
    assertThat(told).containsExactly("a:1 1216", "a:1 0", "a:1 0");
  }
}
