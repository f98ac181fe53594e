package org.estafette.notice;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NoticeTest {
  @Test
  void textsShouldBeginInOneColumn() {
    assertThat(Notice.caution("a").line()).isEqualTo("caution   a");
    assertThat(Notice.of(Label.LEFT_OUT, "a").indented()).isEqualTo("  left out  a");
    assertThat(Notice.note("a\nb").aligned().indented()).isEqualTo("  note      a\n            b");
  }

  @Test
  void everyLabelShouldSurviveBeingPassedAsText() {
    for (Label label : Label.values()) {
      Notice notice = Notice.of(label, "some words");

      assertThat(Notice.parse(notice.line())).isEqualTo(notice);
      assertThat(Notice.parseIndented(notice.indented())).isEqualTo(notice);
    }
  }

  @Test
  void aSentenceThatBeginsWithTheWordOfALabelShouldHaveNone() {
    assertThat(Notice.parse("memory is short")).isEqualTo(Notice.plain("memory is short"));
  }
}
