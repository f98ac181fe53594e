package org.estafette.training.record;

import java.util.List;
import java.util.stream.Stream;

/** The report's answers with their rewards: the last ones, and some earlier ones. */
final class ReportAnswers {
  private static final int MAX_EARLIER = 12;

  private ReportAnswers() {}

  static void write(Html page, FolderContents run) {
    List<RewardProgress> all =
        run.progress()
            .flatMap(point -> Stream.ofNullable(point.rewards()))
            .filter(rewards -> !rewards.samples().isEmpty())
            .toList();
    if (all.isEmpty()) {
      return;
    }
    page.raw("<section class='card wide answers'><h2>Answers and their rewards</h2>");
    table(page, all.getLast());
    if (all.size() > 1) {
      page.raw("<details><summary>Earlier</summary>");
      for (int i = 0; i < all.size() - 1; i += Math.ceilDiv(all.size(), MAX_EARLIER)) {
        table(page, all.get(i));
      }
      page.raw("</details>");
    }
    page.raw("</section>");
  }

  private static void table(Html page, RewardProgress at) {
    page.raw("<p>After ").text(NumberFormats.count(at.answers())).raw(" answers.</p>");
    page.textTable(
        List.of("problem", "expected", "answer", "#reward"),
        at.samples().stream()
            .map(a -> List.of(a.question(), a.expected(), a.answer(), RewardText.mark(a)))
            .toList());
  }
}
