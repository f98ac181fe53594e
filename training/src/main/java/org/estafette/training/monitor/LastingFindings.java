package org.estafette.training.monitor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.format.data.stream.CorpusFaults;
import org.estafette.format.data.stream.StreamedCorpus;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.FindingKind;
import org.estafette.training.record.summary.Verdict;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The findings that are known before a run ends, and that a resume does not undo. The dashboard
 * shows them at once, and every later verdict includes them. Thread-safe.
 */
public final class LastingFindings {
  private static final Logger LOG = LoggerFactory.getLogger(LastingFindings.class);
  private static final String FILE = "findings.json";
  private static final String FAULTS = "data-faults.json";

  private volatile List<Verdict.Finding> all = List.of();
  private @Nullable Path file;
  private volatile @Nullable CorpusFaults faults;

  LastingFindings() {}

  /** Reads the findings of the run's earlier starts, and saves every later change at once. */
  public synchronized void keepIn(RunFolder folder) {
    file = folder.path().resolve(FILE);
    try {
      Verdict.Finding[] saved =
          Files.exists(file) ? Json.LINES.readValue(file.toFile(), Verdict.Finding[].class) : null;
      all = saved == null ? List.of() : List.of(saved);
    } catch (IOException e) {
      LOG.warn("{} cannot be read, so the verdict may lack its findings: {}", file, e.toString());
    }
  }

  /**
   * From now on, has the findings about the faults of a streamed text, with those of the run's
   * earlier starts. Comes after {@link #keepIn}.
   */
  public synchronized void follow(Dataset data) {
    if (!(data instanceof StreamedText text && text.corpus() instanceof StreamedCorpus corpus)) {
      return;
    }
    Path saved = file == null ? null : file.resolveSibling(FAULTS);
    try {
      if (saved != null && Files.exists(saved)) {
        corpus.faults().restore(Files.readString(saved));
      }
    } catch (IOException e) {
      LOG.warn("{} cannot be read, so the verdict may lack its findings: {}", saved, e.toString());
    }
    faults = corpus.faults();
    corpus.faults().watch(this::takeFaults);
    takeFaults();
  }

  private synchronized void takeFaults() {
    CorpusFaults.State state = faults == null ? null : faults.changes().orElse(null);
    if (state != null) {
      save(file == null ? null : file.resolveSibling(FAULTS), state.json());
      replaceText(FindingKind.DATA_REPEATED, state.repeated());
      replaceText(FindingKind.DATA_LEFT_OUT, state.leftOut());
    }
  }

  private void replaceText(FindingKind kind, String text) {
    replace(kind, text.isEmpty() ? null : kind.of(text));
  }

  /** Adds a finding, unless the same one is there. */
  public synchronized void add(Verdict.Finding finding) {
    set(Stream.concat(all.stream(), Stream.of(finding)).distinct().toList());
  }

  /** Replaces the findings of a kind by the result of a newer measurement, which may be none. */
  synchronized void replace(FindingKind kind, Verdict.@Nullable Finding newer) {
    set(
        Stream.concat(Stream.ofNullable(newer), all.stream().filter(each -> !kind.is(each)))
            .toList());
  }

  /** Replaces the findings about changed data by those that the run's manifest has. */
  public synchronized void dataChanged(List<String> texts) {
    FindingKind kind = FindingKind.DATA_CHANGED;
    set(
        Stream.concat(all.stream().filter(each -> !kind.is(each)), texts.stream().map(kind::of))
            .toList());
  }

  public List<Verdict.Finding> all() {
    if (faults != null) {
      takeFaults();
    }
    return all;
  }

  private void set(List<Verdict.Finding> findings) {
    if (findings.equals(all)) {
      return;
    }
    all = findings;
    save(file, Json.line(findings));
  }

  private static void save(@Nullable Path file, String json) {
    try {
      if (file != null) {
        RunFolder.replace(file, json + "\n");
      }
    } catch (IOException e) {
      LOG.warn("{} is not written, training continues: {}", file, e.toString());
    }
  }
}
