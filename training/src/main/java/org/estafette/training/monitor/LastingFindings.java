package org.estafette.training.monitor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.actor.record.FindingKind;
import org.estafette.actor.record.Verdict;
import org.estafette.training.record.RunFolder;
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

  private volatile List<Verdict.Finding> all = List.of();
  private @Nullable Path file;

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

  /** All of them. */
  public List<Verdict.Finding> all() {
    return all;
  }

  private void set(List<Verdict.Finding> findings) {
    if (findings.equals(all)) {
      return;
    }
    all = findings;
    try {
      if (file != null) {
        RunFolder.replace(file, Json.line(findings) + "\n");
      }
    } catch (IOException e) {
      LOG.warn("{} is not written, training continues: {}", file, e.toString());
    }
  }
}
