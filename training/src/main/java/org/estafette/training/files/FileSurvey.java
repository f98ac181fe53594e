package org.estafette.training.files;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.cache.Sizes;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.download.Retries;
import org.estafette.notice.Notice;
import org.estafette.platform.Sha256;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.files.FilePlan.Step;

/** Says what a join would use, fetch or miss, and tries the fetching on a little of each part. */
public final class FileSurvey {
  private static final int SAMPLE_BYTES = 256 << 10;

  /**
   * One line of the result.
   *
   * @param ok false if a join would fail; then the text also says what to do
   * @param text safe to print
   */
  public record Finding(boolean ok, String text) {}

  private FileSurvey() {}

  /**
   * It reads local copies as a join does, which saves the join that time.
   *
   * @param config the run's, with the node's own settings
   * @param notices is told of what takes long
   */
  public static List<Finding> of(RunConfig config, FileSource source, Consumer<Notice> notices) {
    Optional<String> needless = Extensions.first(FileExtension.class, e -> e.whyNoFiles(config));
    if (needless.isPresent()) {
      return List.of(new Finding(true, needless.get()));
    }
    return of(config, source, FileCache.ofUser(config.network().files().cacheSize()), notices);
  }

  static List<Finding> of(
      RunConfig config, FileSource source, FileCache cache, Consumer<Notice> notices) {
    List<Finding> findings = new ArrayList<>();
    try {
      Retries none = Retries.none();
      FilePlan plan = new FilePlan(config, Manifests.await(source, none, notices), cache, notices);
      for (Step step : plan.steps()) {
        findings.add(finding(step, source, cache));
      }
      if (!plan.toFetch().isEmpty()) {
        cache.checkRoom(plan.toFetch(), notices);
      }
    } catch (IOException e) {
      findings.add(new Finding(false, "cannot list the run's files: " + VisibleText.messageOf(e)));
    } catch (ConfigException e) {
      findings.add(new Finding(false, String.valueOf(e.getMessage())));
    }
    return findings.isEmpty()
        ? List.of(new Finding(true, "the run's workers need no files from it"))
        : findings;
  }

  private static Finding finding(Step step, FileSource source, FileCache cache) {
    ListedPart listed = step.listed();
    if (step.action() != FilePlan.Action.FETCH || listed == null) {
      return new Finding(step.action() != FilePlan.Action.REFUSE, step.message());
    }
    String what = "the " + step.part().label;
    String passedOver = step.message().isEmpty() ? "" : "; " + step.message();
    if (cache.entry(listed).isComplete(listed)) {
      return new Finding(true, what + " is in the cache " + cache.folder() + passedOver);
    }
    try {
      sample(listed, source);
      return new Finding(
          true, what + " can be fetched: " + Sizes.bytes(listed.bytes()) + passedOver);
    } catch (IOException e) {
      return new Finding(false, what + " cannot be fetched: " + VisibleText.messageOf(e));
    }
  }

  /** Reads the beginning of the largest file, and checks it if that is all of it. */
  private static void sample(ListedPart listed, FileSource source) throws IOException {
    ListedFile file =
        listed.files().stream().max(Comparator.comparingLong(ListedFile::size)).orElseThrow();
    int wanted = (int) Math.min(SAMPLE_BYTES, file.size());
    try (InputStream in = source.open(file.sha256(), 0)) {
      byte[] bytes = in.readNBytes(wanted);
      String digest = HexFormat.of().formatHex(Sha256.of(bytes));
      if (bytes.length < wanted || (wanted == file.size() && !digest.equals(file.sha256()))) {
        throw new IOException(VisibleText.of(listed.nameOf(file)) + " did not arrive as listed");
      }
    }
  }
}
