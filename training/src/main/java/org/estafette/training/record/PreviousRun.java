package org.estafette.training.record;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.estafette.platform.Folders;
import org.estafette.training.config.ConfigReader;

/** An earlier run whose loss curve is a baseline, by its folder's name; empty if there is none. */
public record PreviousRun(String name, List<Metric.ProgressPoint> progress) {
  public static final PreviousRun NONE = new PreviousRun("", List.of());

  /** Keeps the search fast in a folder with thousands of runs. */
  private static final int MAX_CANDIDATES = 20;

  /** Data keys that may differ without making validation losses incomparable. */
  private static final List<String> IGNORED_KEYS = List.of("partition", "alpha", "cache");

  private record Candidate(RunFolder folder, FileTime ended) {}

  /**
   * Finds the newest sibling run that ended before this one started and used the same data: losses
   * on other data are not comparable.
   */
  public static PreviousRun of(RunFolder run) {
    try {
      Path own = run.path().toAbsolutePath().normalize();
      Path parent = own.getParent();
      if (parent == null || !Files.exists(run.config())) {
        return NONE;
      }
      FileTime began = Files.getLastModifiedTime(run.config());
      ConfigObject data = data(run);
      for (Candidate candidate : endedBefore(began, own, parent)) {
        if (data.equals(data(candidate.folder()))) {
          List<Metric.ProgressPoint> progress =
              MetricsDigest.of(candidate.folder().metrics()).progress();
          if (progress.size() > 1) {
            return new PreviousRun(candidate.folder().name(), progress);
          }
        }
      }
    } catch (IOException | ConfigException e) {
      return NONE; // The baseline is optional.
    }
    return NONE;
  }

  /** The newest first. */
  private static List<Candidate> endedBefore(FileTime time, Path own, Path runs)
      throws IOException {
    List<Candidate> candidates = new ArrayList<>();
    for (Path path : Folders.list(runs)) {
      RunFolder folder = new RunFolder(path);
      // A resumed run would otherwise find itself.
      if (!path.equals(own)
          && Files.isRegularFile(folder.metrics())
          && Files.isRegularFile(folder.config())) {
        FileTime ended = Files.getLastModifiedTime(folder.metrics());
        if (ended.compareTo(time) <= 0) {
          candidates.add(new Candidate(folder, ended));
        }
      }
    }
    candidates.sort(Comparator.comparing(Candidate::ended).reversed());
    return candidates.subList(0, Math.min(MAX_CANDIDATES, candidates.size()));
  }

  /** What the run was trained on; empty if its configuration cannot be read. */
  private static ConfigObject data(RunFolder folder) throws IOException {
    try {
      Config data =
          ConfigFactory.parseString(folder.readConfig())
              .withFallback(ConfigReader.reference())
              .getConfig("estafette.data");
      for (String key : IGNORED_KEYS) {
        data = data.withoutPath(key);
      }
      return data.root();
    } catch (ConfigException | org.estafette.training.config.setting.ConfigException e) {
      return ConfigFactory.empty().root();
    }
  }
}
