package org.estafette.training.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.TextOptions;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.data.hub.HubData;
import org.estafette.format.data.stream.StreamedCorpus;
import org.estafette.format.download.Retries;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.platform.Sha256;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StreamSection;
import org.estafette.training.config.section.DataSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feed.RunData;
import org.estafette.training.files.FilePlan.Action;
import org.estafette.training.files.FilePlan.Step;
import org.jspecify.annotations.Nullable;

/**
 * The files of a run on a node that joins it: copies that were checked, or what it has fetched.
 *
 * @param config the configuration that points to them
 * @param run null unless the node trains on data of its own
 * @param tokens the digest that the tokens of the data must have; empty if any will do
 * @param release lets the cache remove them, once the node no longer reads them
 */
public record NodeFiles(RunConfig config, @Nullable RunData run, String tokens, Runnable release) {
  /** A longer silence ends this attempt to join; the next one goes on with what has arrived. */
  static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Whether the node trains on data of its own. */
  public boolean ownData() {
    return run != null;
  }

  /** Refuses opened data that should be the run's, but has other tokens or another split. */
  public void check(Dataset opened) {
    String own = DataReading.contentDigest(opened);
    if (!tokens.isEmpty() && !own.isEmpty() && !own.equals(tokens)) {
      throw new ConfigException(
          "this node reads other tokens than the coordinator from "
              + VisibleText.of(String.join(", ", config.data().paths()))
              + " (expected the run's data); put back any file there that has changed since the"
              + " run began, and use the same release on both machines");
    }
  }

  /**
   * Checks and fetches all that the run's workers read. This may take hours.
   *
   * @param config the run's, with the node's own settings
   * @param sameMachine whether the coordinator runs on this machine
   * @param refusal the failure of the source after which trying again cannot help
   * @param notices receives lines for the user
   * @throws IOException if the link fails for too long, or the thread is interrupted
   * @throws ConfigException if the node cannot get the files, however often it tries
   */
  public static NodeFiles obtain(
      RunConfig config,
      FileSource source,
      boolean sameMachine,
      Class<? extends IOException> refusal,
      Consumer<Notice> notices)
      throws IOException {
    FileCache cache = FileCache.ofUser(config.network().files().cacheSize());
    Retries retries = CoordinatorPatience.retries(PATIENCE, refusal, notices);
    try {
      return obtain(config, source, sameMachine, cache, retries, notices);
    } catch (InvalidPathException e) {
      throw new ConfigException(
          "this system cannot name the run's file "
              + VisibleText.of(e.getInput())
              + " (expected a locale with UTF-8); start the node with LC_ALL=C.UTF-8");
    }
  }

  static NodeFiles obtain(
      RunConfig given,
      FileSource source,
      boolean sameMachine,
      FileCache cache,
      Retries retries,
      Consumer<Notice> notices)
      throws IOException {
    RunConfig config = StreamSection.of(given).enabled() ? given : withDataSetsFetched(given);
    if (Arrays.stream(Part.values()).noneMatch(part -> config.isSet(part.setting))) {
      String stamps = retries.get(source::stamps);
      List<Notice> cautions = onSameDisk(config, stamps, sameMachine);
      if (cautions != null) {
        cautions.forEach(notices);
        return new NodeFiles(
            config, null, cautions.isEmpty() ? Stamps.tokens(stamps) : "", () -> {});
      }
    }
    FileManifest manifest = Manifests.await(source, retries, notices);
    FilePlan plan = new FilePlan(config, manifest, cache, notices);
    for (Step step : plan.steps()) {
      if (step.action() == Action.REFUSE) {
        throw new ConfigException(step.message());
      }
    }
    if (!plan.toFetch().isEmpty()) {
      ServedMemory.check(config, source, retries);
    }
    for (Step step : plan.steps()) {
      if (!step.message().isEmpty()) {
        notices.accept(
            Notice.of(step.action() == Action.COPY ? Label.FILES : Label.NOTE, step.message()));
      }
    }
    Runnable release = plan.toFetch().isEmpty() ? () -> {} : cache.reserve(plan.toFetch(), notices);
    try {
      for (Step step : plan.steps()) {
        if (step.action() == Action.FETCH && step.listed() != null) {
          new Download(step.part(), step.listed(), cache, source, retries, notices)
              .run(step.found());
        }
      }
      // Only now does the node have the tokenizer, without which it cannot look at a corpus.
      if (replacesStreamedText(plan.config(), source, retries)) {
        notices.accept(
            Notice.note(
                VisibleText.of(String.join(", ", config.data().paths()))
                    + " is not the run's corpus, so this node uses it as its own; it stays on this"
                    + " machine"));
        return new NodeFiles(
            withOwnText(withDataSetsFetched(plan.config())), manifest.data(), "", release);
      }
      return new NodeFiles(
          plan.config(),
          plan.ownData() ? manifest.data() : null,
          plan.hasOtherData() ? "" : manifest.tokens(),
          release);
    } catch (IOException | RuntimeException e) {
      release.run();
      throw e;
    }
  }

  /** With folders in place of the data sets that the node's user has named. */
  private static RunConfig withDataSetsFetched(RunConfig config) {
    List<String> paths = config.data().paths();
    if (!config.isSet(Part.DATA.setting)
        || paths.stream().allMatch(p -> DataSetName.of(p) == null)) {
      return config;
    }
    List<String> folders = new ArrayList<>();
    try {
      for (String one : paths) {
        Path folder = HubData.folder(one, SplitUse.TRAINING_AND_VALIDATION, _ -> {});
        folders.add(folder.toAbsolutePath().normalize().toString());
      }
    } catch (UnreadableDataException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
    return config.with(
        Settings.NONE.withOption("--data", Part.DATA.setting, DataSection.setting(folders)));
  }

  private static boolean replacesStreamedText(RunConfig config, FileSource source, Retries retries)
      throws IOException {
    return StreamSection.of(config).enabled()
        && config.isSet(Part.DATA.setting)
        && !retries.get(() -> isCopy(config, source));
  }

  private static boolean isCopy(RunConfig config, FileSource source) throws IOException {
    try {
      return StreamedCorpus.isCopy(new ConfiguredFiles(config).request(), source::open);
    } catch (UnreadableDataException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  /** It is read whole, and a share of it is held out, unless the node says otherwise. */
  private static RunConfig withOwnText(RunConfig config) {
    String why = "goes with this machine's data";
    RunConfig whole = config.with(StreamSection.off(why));
    return config.isSet(Part.VALIDATION.setting)
        ? whole
        : whole.withDerived(
            Part.VALIDATION.setting, String.valueOf(TextOptions.DEFAULT_VALIDATION_FRACTION), why);
  }

  /** Changes whenever the run's files do. A guest gets no stamps, and waits for the digests. */
  public static String version(FileSource source, Consumer<Notice> notices) throws IOException {
    String stamps = source.stamps();
    if (!stamps.isEmpty()) {
      return stamps;
    }
    byte[] manifest = Manifests.await(source, Retries.none(), notices).json();
    return HexFormat.of().formatHex(Sha256.of(manifest));
  }

  /**
   * Sees whether this node has the coordinator's very files, without reading them.
   *
   * @return cautions for the user; null if it has not
   */
  private static @Nullable List<Notice> onSameDisk(
      RunConfig config, String stamps, boolean sameMachine) {
    if (stamps.isEmpty()) {
      return null;
    }
    ConfiguredFiles configured = new ConfiguredFiles(config);
    List<Notice> cautions = new ArrayList<>();
    for (Part part : Part.values()) {
      String theirs = Stamps.find(part, stamps);
      if (theirs.isEmpty()) {
        continue;
      }
      try {
        LocalFiles files = configured.list(part);
        String own = Stamps.line(part, files);
        // A folder of text may hold a log that grows, which must not stop the run's own processes.
        boolean sameFolder =
            sameMachine
                && part.isData()
                && Files.isDirectory(files.root())
                && Stamps.samePlace(own, theirs);
        if (own.equals(theirs)) {
          continue;
        }
        if (!sameFolder) {
          return null;
        }
        if (Stamps.differsInData(part, files, stamps)) {
          if (Stamps.tokens(stamps).isEmpty()) {
            return null;
          }
          continue; // The tokens will show whether the changed file is one that is read.
        }
        cautions.add(
            Notice.caution(
                VisibleText.of(files.root().toString())
                    + " has changed since the run began, and this node reads it as it is"));
      } catch (IOException e) {
        return null;
      }
    }
    return cautions;
  }
}
