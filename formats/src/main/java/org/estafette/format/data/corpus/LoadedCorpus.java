package org.estafette.format.data.corpus;

import java.util.List;
import org.estafette.algorithm.data.Corpus;
import org.estafette.notice.Notice;

/**
 * A corpus and the notices from reading it.
 *
 * @param corpus the texts, in order of source and name
 * @param notices for the user, such as omitted files with the reason, one sentence each
 */
public record LoadedCorpus(Corpus corpus, List<Notice> notices) {
  public LoadedCorpus {
    notices = List.copyOf(notices);
  }
}
