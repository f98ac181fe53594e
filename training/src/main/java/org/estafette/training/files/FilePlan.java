package org.estafette.training.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.algorithm.data.TextOptions;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.hub.HubName;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.DataSection;
import org.estafette.training.files.ListedPart.Offer;
import org.jspecify.annotations.Nullable;

/** Decides where a node takes each part of a run from. It fetches nothing. */
final class FilePlan {
  /** What becomes of a part. */
  enum Action {
    /** A copy on this disk is the run's. */
    COPY,
    FETCH,
    /** The node has data of its own. */
    OWN,
    /** It is used as it is, or done without. */
    UNCHECKED,
    REFUSE
  }

  /**
   * @param message for the user; may be empty if the part is fetched
   * @param found a copy on this disk, whether or not it is the run's
   */
  record Step(
      Part part,
      Action action,
      String message,
      @Nullable ListedPart listed,
      @Nullable Path found) {}

  private final FileManifest manifest;
  private final FileCache cache;
  private final Consumer<Notice> notices;
  private final RunConfig given;
  private final List<Step> steps = new ArrayList<>();
  private RunConfig config;

  /** Whether the run's samples stand in for all its data. */
  private boolean samples;

  /**
   * @param given the run's configuration with the node's own settings
   * @param notices is told if reading a copy takes long
   */
  FilePlan(RunConfig given, FileManifest manifest, FileCache cache, Consumer<Notice> notices)
      throws IOException {
    this.given = given;
    this.config = given;
    this.manifest = manifest;
    this.cache = cache;
    this.notices = notices;
    // Whether the node has data of its own decides whether it needs the run's validation data.
    boolean dataFirst = given.isSet(Part.DATA.setting);
    if (dataFirst) {
      decideNamedData();
    }
    for (Part part : Part.values()) {
      if (part.kind != Part.Kind.DATA || !dataFirst) {
        decide(part);
      }
    }
  }

  /** The node's paths are compared with the run's in their order. */
  private void decideNamedData() throws IOException {
    long run = Part.ALL_DATA.stream().filter(part -> manifest.get(part) != null).count();
    int own = given.data().paths().size();
    if (run > 0 && run != own) {
      String text =
          Texts.format(
              "this node has %s --data and the run has %s, so it uses its data as its own; that"
                  + " stays on this machine",
              own, run);
      steps.add(new Step(Part.DATA, Action.OWN, text, null, null));
      return;
    }
    for (Part part : Part.ALL_DATA) {
      decide(part);
    }
  }

  List<Step> steps() {
    return steps;
  }

  /** The configuration that points to the parts where they are, or will be. */
  RunConfig config() {
    return config;
  }

  boolean ownData() {
    return steps.stream()
        .anyMatch(step -> step.part().kind == Part.Kind.DATA && step.action() == Action.OWN);
  }

  /** Whether the node has other training or validation data than the run. */
  boolean hasOtherData() {
    return steps.stream().anyMatch(step -> step.part().isData() && step.action() == Action.OWN);
  }

  List<ListedPart> toFetch() {
    List<ListedPart> parts = new ArrayList<>();
    for (Step step : steps) {
      if (step.action() == Action.FETCH && step.listed() != null) {
        parts.add(step.listed());
      }
    }
    return parts;
  }

  private void decide(Part part) throws IOException {
    ListedPart listed = manifest.get(part);
    ConfiguredFiles configured = new ConfiguredFiles(config);
    if (listed == null) {
      if (given.isSet(part.setting) && !part.isData() && configured.isRead(part, false)) {
        String text = "this node sets " + part.key + " (expected no " + part.label;
        steps.add(
            new Step(part, Action.REFUSE, text + ", as in the run); leave that out", null, null));
      }
    } else if (!part.isData() || (!samples && configured.isRead(part, false))) {
      Step step = decide(part, listed);
      if (step.part() == Part.SAMPLES) {
        steps.removeIf(earlier -> earlier.part().isData());
      }
      steps.add(step);
    }
  }

  private Step decide(Part part, ListedPart listed) throws IOException {
    String run = "the run's " + part.label;
    String reason = VisibleText.of(listed.reason());
    if (listed.offer() == Offer.UNKNOWN && !InvitedFiles.mustFetch(given, part)) {
      String text = run + " was not checked, because the coordinator says: " + reason;
      return new Step(part, Action.UNCHECKED, text, listed, null);
    }
    Path found = find(part, listed);
    boolean named = isNamed(part);
    String copy = VisibleText.of(found == null ? value(part) : found.toString());
    if (named && part != Part.TOKENIZER && found == null) {
      String text = part.option + " " + copy + " does not exist (expected " + run + ")";
      return new Step(part, Action.REFUSE, text + remedy(part, listed), listed, null);
    }
    String difference =
        listed.offer() == Offer.CHANGED
            ? reason
            : found == null
                ? "it does not exist"
                : CopyCheck.difference(part, listed, new ConfiguredFiles(config), notices);
    if (difference.isEmpty()) {
      return new Step(part, Action.COPY, "the " + part.label + " is " + copy, listed, found);
    }
    String differs = copy + " is not " + run + " (" + difference + ")";
    if (named && part.isData()) {
      String text = differs + ", so this node uses it as its own; it stays on this machine";
      return new Step(part, Action.OWN, text, listed, found);
    }
    // A folder that only lacks the tokenizer, or has other settings for it, is completed instead.
    String vocabulary =
        named && part == Part.TOKENIZER && found != null
            ? CopyCheck.otherVocabulary(listed, found)
            : "";
    if (!vocabulary.isEmpty()) {
      String text =
          copy + " is not " + run + " (" + vocabulary + " differs)" + remedy(part, listed);
      return new Step(part, Action.REFUSE, text, listed, found);
    }
    if (named && part != Part.TOKENIZER) {
      String text = part.option + " " + differs + remedy(part, listed);
      return new Step(part, Action.REFUSE, text, listed, found);
    }
    if (part == Part.VALIDATION && ownData()) {
      set(part.key, String.valueOf(TextOptions.DEFAULT_VALIDATION_FRACTION));
      String text = "a share of this node's own data is held out in place of " + run;
      return new Step(part, Action.UNCHECKED, text, listed, found);
    }
    String instead = found == null && !named ? "" : differs + ", so the run's is used instead";
    ListedPart ofAll = part.isData() ? manifest.get(Part.SAMPLES) : null;
    if (ofAll != null && ofAll.offer() == Offer.SERVED) {
      samples = true;
      set(Part.DATA.setting, cache.entry(ofAll).root(ofAll).toString());
      return new Step(Part.SAMPLES, Action.FETCH, instead, ofAll, null);
    }
    if (listed.offer() != Offer.SERVED) {
      return new Step(
          part, Action.REFUSE, missing(part, listed, found == null ? "" : differs), listed, found);
    }
    set(part, cache.entry(listed).root(listed));
    return new Step(part, Action.FETCH, instead, listed, found);
  }

  private String value(Part part) {
    return new ConfiguredFiles(given).value(part);
  }

  /** Whether the user has said where on this disk the part is. A name on the Hub says no place. */
  private boolean isNamed(Part part) {
    return given.isSet(part.setting)
        && (!part.isOnHub() || HubName.of(Path.of(value(part))) == null);
  }

  /** Finds a copy, and points the configuration at it, which keeps it from asking the Hub. */
  private @Nullable Path find(Part part, ListedPart listed) {
    Path found = new ConfiguredFiles(config).location(part);
    if (found == null || !Files.exists(found)) {
      return null;
    }
    if (!part.isData()) {
      boolean single = listed.files().size() == 1 && listed.files().getFirst().name().isEmpty();
      if (single && Files.isRegularFile(found.resolve(listed.name()))) {
        found = found.resolve(listed.name());
      }
      set(part, found);
    } else if (DataSetName.of(value(part)) != null) {
      set(part, found);
    }
    return found;
  }

  private String remedy(Part part, ListedPart listed) {
    return listed.offer() == Offer.SERVED || (part.isData() && manifest.get(Part.SAMPLES) != null)
        ? "; leave the option out, and this node fetches it from the coordinator"
        : "; give a copy of the coordinator's";
  }

  private static String missing(Part part, ListedPart listed, String differs) {
    String reason = VisibleText.of(listed.reason());
    if (listed.offer() == Offer.CHANGED) {
      return Texts.format(
          "the run's %s can neither be checked nor fetched: %s; stop the run there, and resume it"
              + " with the files that it is to have",
          part.label, reason);
    }
    return Texts.format(
        "%s, and the coordinator does not serve it: %s; bring %s with %s PATH",
        differs.isEmpty() ? "this node lacks the run's " + part.label : differs,
        reason,
        part.isData() ? "a copy, or data of this node's own," : "a copy",
        part.option);
  }

  private void set(Part part, Path place) {
    List<String> all = new ArrayList<>(new ConfiguredFiles(config).values(part));
    all.set(part.index, place.toString());
    config = config.withDerived(part.setting, DataSection.setting(all), "this machine's copy");
  }

  private void set(String key, String value) {
    config = config.withDerived(key, value, "goes with this machine's data");
  }
}
