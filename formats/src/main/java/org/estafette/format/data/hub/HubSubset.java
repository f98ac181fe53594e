package org.estafette.format.data.hub;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.folder.FolderLayout;
import org.estafette.format.data.folder.FolderScanner;
import org.estafette.format.data.folder.Split;
import org.estafette.format.hub.DataSetFiles;
import org.jspecify.annotations.Nullable;

/**
 * A subset of a data set on the Hub, whose files are found as the library {@code datasets} finds
 * them.
 *
 * @param config an entry of the README's {@code configs}; missing if there are none
 */
record HubSubset(String name, JsonNode config, DataSetFiles files) {
  private static final String DEFAULT = "default";
  private static final String TRAIN = "train";

  /** If a split has as many files of one format as of another, the later one here is taken. */
  private static final List<DataFile> PREFERRED =
      List.of(DataFile.TEXT, DataFile.CSV, DataFile.JSON_RECORDS, DataFile.ARROW, DataFile.PARQUET);

  private static final Set<String> KEYS =
      Set.of("config_name", "data_files", "data_dir", "default", "description", "version");
  private static final Pattern WILDCARD = Pattern.compile("\\*\\*/|\\*\\*|[*?]|\\[[^]\\[]+]");

  /** All subsets; there is at least one. */
  static List<HubSubset> of(DataSetFiles files) throws IOException {
    JsonNode configs = files.configs();
    List<HubSubset> all = new ArrayList<>();
    for (JsonNode config : configs.isArray() && !configs.isEmpty() ? configs : List.of(configs)) {
      all.add(new HubSubset(config.path("config_name").asText(DEFAULT), config, files));
    }
    return all;
  }

  /** The subset that is meant if none is named; null if there is none. */
  static @Nullable HubSubset usual(List<HubSubset> all) {
    return all.stream()
        .filter(subset ->
            all.size() == 1
                || subset.name.equals(DEFAULT)
                || subset.config.path(DEFAULT).asText().matches("(?i)true|yes"))
        .findFirst()
        .orElse(null);
  }

  /** What the README tells the readers of {@code datasets}, such as a separator. */
  List<String> unusedKeys() {
    return config.properties().stream()
        .map(Map.Entry::getKey)
        .filter(key -> !KEYS.contains(key))
        .toList();
  }

  /** The files of each split; for those that the README lists, its patterns. */
  Map<String, List<String>> splits() throws IOException {
    JsonNode listed = config.path("data_files");
    Map<String, List<String>> splits = new LinkedHashMap<>();
    if (listed.isObject() && !listed.has("path")) {
      listed.properties().forEach(split -> add(split.getKey(), split.getValue(), splits));
    } else if (!listed.isMissingNode()) {
      for (JsonNode entry : listed.isArray() ? listed : List.of(listed)) {
        add(
            entry.path("split").asText(TRAIN),
            entry.isObject() ? entry.path("path") : entry,
            splits);
      }
    } else {
      List<String> names =
          readable(List.of(folder())).stream()
              .filter(file -> file.startsWith(folder()))
              .map(file -> file.substring(folder().length()))
              .toList();
      Map<String, String> named = Split.namesOf(names);
      for (String file : names) {
        if (named.isEmpty() || named.containsKey(file)) {
          splits
              .computeIfAbsent(named.getOrDefault(file, TRAIN), _ -> new ArrayList<>())
              .add(folder() + file);
        }
      }
    }
    return splits;
  }

  private void add(String split, JsonNode patterns, Map<String, List<String>> splits) {
    for (JsonNode pattern : patterns.isArray() ? patterns : List.of(patterns)) {
      splits
          .computeIfAbsent(split, _ -> new ArrayList<>())
          .add(folder() + pattern.asText().replaceFirst("^\\.?/", ""));
    }
  }

  /** Empty, or with a slash at its end. */
  private String folder() {
    String folder = config.path("data_dir").asText().replaceAll("^\\.(/|$)|/$", "");
    return folder.isEmpty() ? "" : folder + "/";
  }

  /** The files of one of the {@link #splits}, in its most common format. */
  List<String> filesOf(String split) throws IOException {
    List<String> found = splits().getOrDefault(split, List.of());
    if (config.has("data_files")) {
      List<String> patterns = found;
      List<String> readable = readable(patterns.stream().map(HubSubset::beforeWildcard).toList());
      found = new ArrayList<>();
      for (String pattern : patterns) {
        List<String> some = readable.stream().filter(glob(pattern).asMatchPredicate()).toList();
        found.addAll(some);
        boolean single = !WILDCARD.matcher(pattern).find();
        if (some.isEmpty() && (single || (found.isEmpty() && pattern.equals(patterns.getLast())))) {
          throw files.lacking(pattern + ", which its README lists, " + HubData.FORMATS);
        }
      }
    }
    List<DataFile> formats = found.stream().map(DataFile::named).toList();
    DataFile most =
        Collections.max(
            PREFERRED,
            Comparator.comparingInt((DataFile format) -> Collections.frequency(formats, format))
                .thenComparingInt(PREFERRED::indexOf));
    return found.stream().filter(file -> DataFile.named(file) == most).distinct().toList();
  }

  private static String beforeWildcard(String pattern) {
    Matcher wildcard = WILDCARD.matcher(pattern);
    return wildcard.find() ? pattern.substring(0, wildcard.start()) : pattern;
  }

  /** The files with data, among which are all whose paths begin in one of these ways. */
  private List<String> readable(List<String> beginnings) throws IOException {
    return files.names(DataSetFiles.foldersOf(beginnings)).stream()
        .filter(file -> DataFile.named(file) != DataFile.TEXT || FolderLayout.isText(file))
        .filter(file -> !FolderScanner.skips(file) && !FolderLayout.isDescription(file))
        .toList();
  }

  private static Pattern glob(String pattern) {
    StringBuilder regex = new StringBuilder();
    int end = 0;
    for (Matcher wildcard = WILDCARD.matcher(pattern); wildcard.find(); end = wildcard.end()) {
      regex.append(Pattern.quote(pattern.substring(end, wildcard.start())));
      regex.append(
          switch (wildcard.group()) {
            case "**/" -> "(.*/)?";
            case "**" -> ".*";
            case "*" -> "[^/]*";
            case "?" -> "[^/]";
            default -> wildcard.group().replace("[!", "[^");
          });
    }
    try {
      return Pattern.compile(regex + Pattern.quote(pattern.substring(end)));
    } catch (PatternSyntaxException e) {
      return Pattern.compile(pattern, Pattern.LITERAL);
    }
  }
}
