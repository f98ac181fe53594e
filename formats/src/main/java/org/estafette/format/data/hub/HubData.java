package org.estafette.format.data.hub;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.format.ModelFileException;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.file.RangeFile;
import org.estafette.format.data.file.TokenFileNames;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.data.folder.Split;
import org.estafette.format.data.folder.SplitFiles;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.hub.DataSetFiles;
import org.estafette.format.hub.Hub;
import org.estafette.format.hub.Snapshot;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/**
 * Turns the name of a data set into a folder with the files of the splits that are needed, in
 * {@code train} and {@code validation}. From there on it is read and served like any other folder.
 */
public final class HubData {
  static final String FORMATS = "in JSON, CSV, Parquet, Arrow or text, plain or with gzip or zstd";

  private static final int MAX_LISTED = 40;

  private final DataSetName name;
  private final SplitUse use;
  private final List<Notice> notices = new ArrayList<>();
  private Path folder = Path.of("");

  private HubData(DataSetName name, SplitUse use) {
    this.name = name;
    this.use = use;
  }

  /** A path as it is, or the folder of a name, whose files are fetched if need be. */
  public static Path folder(String given, SplitUse use, Consumer<Notice> notices)
      throws UnreadableDataException {
    DataSetName name = DataSetName.of(given);
    if (name == null) {
      return TokenFileNames.resolve(Path.of(given));
    }
    HubData data = new HubData(name, use);
    data.fetch();
    data.notices.forEach(n -> notices.accept(n.withText(VisibleText.of(n.text()))));
    return data.folder;
  }

  /**
   * The folder for a path or a name, without using the network; null if the cache lacks something.
   */
  public static @Nullable Path cachedFolder(String given, SplitUse use) {
    DataSetName name = DataSetName.of(given);
    if (name == null) {
      return TokenFileNames.resolve(Path.of(given));
    }
    HubData data = new HubData(name, use);
    try {
      Hub.ofEnvironment().cached(name.hub(), data::select);
      return data.folder;
    } catch (IOException e) {
      return null;
    }
  }

  /** A path as it is, or a name with its commit, which means the same files on every machine. */
  public static String pinned(String given, SplitUse use) throws UnreadableDataException {
    DataSetName name = DataSetName.of(given);
    return name == null || name.hub().isPinned()
        ? given
        : name.at(new HubData(name, use).fetch().name().revision()).toString();
  }

  /**
   * The files of whole splits, which have not been fetched.
   *
   * @param pinned the name with its commit
   * @param byRole their names, for the splits that are needed; empty if the name asks for a slice
   */
  public record Listing(
      DataSetName pinned,
      DataSetFiles files,
      Map<Split, List<String>> byRole,
      List<Notice> notices) {}

  /** As {@link #folder}, but it fetches only the README. */
  public static Listing list(Hub hub, DataSetName name, SplitUse use)
      throws UnreadableDataException {
    HubData data = new HubData(name, use);
    List<Listing> found = new ArrayList<>();
    data.fetch(
        hub,
        snapshot -> {
          Choice choice = data.choose(snapshot);
          Map<Split, List<String>> byRole = new EnumMap<>(Split.class);
          for (Map.Entry<String, String> role : choice.roles().entrySet()) {
            if (choice.isWhole()) {
              byRole.put(
                  Split.in(role.getKey()).orElseThrow(), choice.subset().filesOf(role.getValue()));
            }
          }
          DataSetName pinned = name.at(snapshot.name().revision());
          found.add(
              new Listing(pinned, choice.subset().files(), byRole, List.copyOf(data.notices)));
        });
    return found.getLast();
  }

  private Snapshot fetch() throws UnreadableDataException {
    return fetch(Hub.ofEnvironment(), this::select);
  }

  private Snapshot fetch(Hub hub, Hub.Selection selection) throws UnreadableDataException {
    try {
      return hub.fetch(name.hub(), selection);
    } catch (IOException e) {
      throw failure(name, e);
    }
  }

  /** A failure of the Hub's client, with a {@link RangeFile.Outage} behind it if it is one. */
  public static UnreadableDataException failure(DataSetName name, IOException cause) {
    String reason = reason(name, cause);
    boolean refused = Hub.isRefusal(cause);
    return refused || Hub.isOutage(cause)
        ? new RangeFile.Outage(name.toString(), reason, refused, cause).unreadable()
        : new UnreadableDataException(name.toString(), 0, reason, cause);
  }

  /** Adapts a message of the Hub's client, which speaks of models and begins with the name. */
  public static String reason(DataSetName name, IOException failure) {
    return VisibleText.of(
        UnreadableDataException.reason(failure)
            .replaceFirst("^" + name.hub().repository() + "(@\\S+)?: ", "")
            .replaceAll("\\b(this|the|such) model\\b", "$1 data set")
            .replace("no such folder", "no such file or folder"));
  }

  /**
   * What a name asks for.
   *
   * @param roles whole splits, by the folders that they go to
   */
  private record Choice(HubSubset subset, List<SplitSlice> slices, Map<String, String> roles) {
    boolean isWhole() {
      return slices.size() <= 1 && slices.stream().allMatch(SplitSlice::isWhole);
    }
  }

  private void select(Snapshot snapshot) throws IOException {
    Choice choice = choose(snapshot);
    folder =
        choice.isWhole()
            ? linked(choice.subset(), choice.roles())
            : SliceFolder.of(choice.subset(), choice.slices(), role(choice.slices().getFirst()));
  }

  private Choice choose(Snapshot snapshot) throws IOException {
    DataSetFiles files = new DataSetFiles(snapshot);
    List<String> words = new ArrayList<>(name.choice());
    HubSubset subset = subset(HubSubset.of(files), words);
    Set<String> splits = subset.splits().keySet();
    if (splits.isEmpty()) {
      throw withoutData(files);
    }
    List<SplitSlice> slices = words.isEmpty() ? List.of() : slices(words.getFirst(), subset);
    Map<String, String> roles =
        slices.isEmpty()
            ? usualSplits(subset, splits)
            : Map.of(role(slices.getFirst()), slices.getFirst().split());
    Choice choice = new Choice(subset, slices, roles);
    notices.clear();
    List<String> others = new ArrayList<>(splits);
    others.removeAll(roles.values());
    slices.forEach(slice -> others.remove(slice.split()));
    String taken = String.join(" and ", choice.isWhole() ? roles.values() : words);
    String without = others.isEmpty() ? "" : ", without " + SplitFiles.listed(others);
    DataSetName shown = name.at(files.commit().substring(0, 7));
    notices.add(Notice.of(Label.DATA_SET, shown + ": " + taken + without));
    if (!subset.unusedKeys().isEmpty()) {
      notices.add(
          Notice.caution("not used of its README's configs: " + listed(subset.unusedKeys())));
    }
    if (!files.isListed()) {
      notices.add(
          Notice.caution("without the Hub, it is unknown whether the cache has all its files"));
    }
    return choice;
  }

  /**
   * @param roles whole splits, by the folders that they go to
   */
  private static Path linked(HubSubset subset, Map<String, String> roles) throws IOException {
    SortedMap<String, String> chosen = new TreeMap<>();
    for (Map.Entry<String, String> role : roles.entrySet()) {
      for (String file : subset.filesOf(role.getValue())) {
        // The folders of the data set would be taken for splits.
        String flat = file.replace("%", "%25").replace("+", "%2B").replace('/', '+');
        chosen.put(role.getKey() + "/" + flat, file);
      }
    }
    return subset.files().folderOf(chosen);
  }

  /**
   * @param words loses the first, if that names the subset
   */
  private HubSubset subset(List<HubSubset> all, List<String> words) throws IOException {
    for (HubSubset subset : all) {
      if (!words.isEmpty() && subset.name().equals(words.getFirst())) {
        words.removeFirst();
        return subset;
      }
    }
    HubSubset usual = HubSubset.usual(all);
    if (usual != null
        && (words.isEmpty()
            || (words.size() == 1 && (all.size() == 1 || namesSplit(words.getFirst(), usual))))) {
      return usual;
    }
    String first = words.isEmpty() ? "" : words.getFirst();
    HubSubset meant = meant(all, first);
    if (first.startsWith(meant.name() + "[")) {
      words.set(0, first.substring(meant.name().length()));
      return meant;
    }
    boolean unnamed = words.isEmpty() || (words.size() == 1 && namesSplit(first, meant));
    throw choose(
        unnamed ? "it has several subsets" : "it has no subset " + first,
        all.stream().map(HubSubset::name).toList(),
        Stream.concat(Stream.of(meant.name()), words.stream().skip(unnamed ? 0 : 1)).toList());
  }

  private static HubSubset meant(List<HubSubset> all, String word) throws IOException {
    for (HubSubset subset : all) {
      if (!word.isEmpty() && (word.startsWith(subset.name() + "[") || namesSplit(word, subset))) {
        return subset;
      }
    }
    return all.getFirst();
  }

  private static boolean namesSplit(String word, HubSubset subset) throws IOException {
    return word.startsWith("[")
        || subset.splits().containsKey(word)
        || subset.splits().containsKey(word.split("[\\[+]", 2)[0].strip());
  }

  private IOException withoutData(DataSetFiles files) throws IOException {
    String repository = name.hub().repository();
    String script = repository.substring(repository.indexOf('/') + 1) + ".py";
    return files.names(List.of("")).contains(script)
        ? ModelFileException.formatted(
            "it has only the script %s, which is never run (expected files %s); look for a copy"
                + " in Parquet, or save its records with Python",
            script, FORMATS)
        : files.lacking("files " + FORMATS);
  }

  /** What the name asks for. */
  private List<SplitSlice> slices(String word, HubSubset subset) throws IOException {
    Set<String> splits = subset.splits().keySet();
    List<SplitSlice> slices =
        splits.contains(word) ? List.of(SplitSlice.whole(word)) : SplitSlice.parse(word);
    for (SplitSlice slice : slices) {
      String split = slice.split();
      if (!splits.contains(split)) {
        throw chooseSplit(
            split.isEmpty() ? "a slice needs the name of its split" : "it has no split " + split,
            subset,
            likeliest(split, splits)
                + (slices.size() == 1 ? word.strip().substring(split.length()) : ""));
      }
    }
    return slices;
  }

  /** The folder that a split goes to if the name asks for it. */
  private String role(SplitSlice slice) {
    boolean training =
        use != SplitUse.MEASURING || Split.in(slice.split()).orElse(null) == Split.TRAINING;
    return (training ? Split.TRAINING : Split.VALIDATION).usualName();
  }

  private Map<String, String> usualSplits(HubSubset subset, Set<String> splits) throws IOException {
    List<String> training = ofKind(Split.TRAINING, splits);
    List<String> validation = ofKind(Split.VALIDATION, splits);
    List<String> heldOut = validation.isEmpty() ? ofKind(Split.TEST, splits) : validation;
    boolean measured = use == SplitUse.MEASURING && !heldOut.isEmpty();
    List<String> main =
        measured
            ? heldOut
            : training.isEmpty() && heldOut.isEmpty() ? List.copyOf(splits) : training;
    if (main.size() != 1) {
      throw chooseSplit(
          main.isEmpty() ? "it has no split for training" : "several of its splits may be meant",
          subset,
          likeliest("", splits));
    }
    Map<String, String> roles = new LinkedHashMap<>();
    roles.put((measured ? Split.VALIDATION : Split.TRAINING).usualName(), main.getFirst());
    if (use == SplitUse.TRAINING_AND_VALIDATION && validation.size() == 1) {
      roles.put(Split.VALIDATION.usualName(), validation.getFirst());
    }
    return roles;
  }

  /** Beside "train", a name such as "train_small" is a split of its own. */
  private static List<String> ofKind(Split kind, Set<String> splits) {
    return splits.contains(kind.usualName())
        ? List.of(kind.usualName())
        : splits.stream().filter(split -> Split.in(split).orElse(null) == kind).toList();
  }

  /**
   * The split to advise: one of the kind that was asked for, or else of the kind that is needed.
   * Beside "train_sft", a "train_gen" has prompts for sampling, which may lack their answers.
   */
  private String likeliest(String asked, Set<String> splits) {
    Split kind =
        Split.in(asked).orElse(use == SplitUse.MEASURING ? Split.VALIDATION : Split.TRAINING);
    return Collections.min(
        splits,
        Comparator.comparing((String split) -> Split.in(split).orElse(null) != kind)
            .thenComparing(split ->
                (Split.in(split).orElse(Split.TRAINING) == Split.TRAINING)
                    != (kind == Split.TRAINING))
            .thenComparing(split -> !Split.isWord(split))
            .thenComparing(split -> !split.contains("sft"))
            .thenComparing(split -> split.endsWith("_gen")));
  }

  private IOException chooseSplit(String seen, HubSubset subset, String advised)
      throws IOException {
    boolean named =
        name.choice().stream()
            .limit(1)
            .anyMatch(word -> (word + "[").startsWith(subset.name() + "["));
    return choose(
        seen, subset.splits().keySet(), named ? List.of(subset.name(), advised) : List.of(advised));
  }

  /**
   * @param example the words of a name that would do
   */
  private IOException choose(String seen, Collection<String> choices, List<String> example) {
    return ModelFileException.formatted(
        "%s (expected one of %s); name it as in %s",
        seen, listed(choices), new DataSetName(name.hub(), example));
  }

  private static String listed(Collection<String> names) {
    return String.join(", ", names.stream().limit(MAX_LISTED).toList())
        + (names.size() > MAX_LISTED ? " and " + (names.size() - MAX_LISTED) + " more" : "");
  }
}
