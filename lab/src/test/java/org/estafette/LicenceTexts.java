package org.estafette;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds THIRD-PARTY.txt against the folder {@code licenses}. A licence whose text is the same for
 * all is there under its SPDX name. Any other, such as BSD or MIT, names the owner of the
 * copyright, so each library needs a file that is called after a part of its name.
 */
final class LicenceTexts {
  private static final Pattern LIBRARY = Pattern.compile("([\\w.-]+:\\S+)  (.+)");
  private static final Pattern PART = Pattern.compile("(.+?): (.+)");

  /** MIT-0 asks for no notice, and NOTICE says where Microsoft's terms are. */
  private static final Pattern WITHOUT_TEXT =
      Pattern.compile("MIT-0|proprietary, under Microsoft.*");

  private final Set<String> files;

  LicenceTexts(Set<String> files) {
    this.files = files;
  }

  /** The names of a folder's files, without their ending. */
  static Set<String> in(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.map(file -> file.getFileName().toString().replaceFirst("\\.txt$", ""))
          .collect(Collectors.toSet());
    }
  }

  /** The libraries of the list, and the parts of them, that have no text. */
  List<String> missing(String list) {
    List<String> missing = new ArrayList<>();
    for (String line : list.lines().toList()) {
      boolean indented = line.startsWith(" ");
      for (String entry : indented ? line.strip().split("; ", -1) : new String[] {line}) {
        Matcher named = (indented ? PART : LIBRARY).matcher(entry);
        if (named.matches() && !hasOwnText(named.group(1)) && !hasCommonText(named.group(2))) {
          missing.add(entry);
        }
      }
    }
    return missing;
  }

  private boolean hasOwnText(String library) {
    String words = "-" + library.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-") + "-";
    return files.stream().anyMatch(file -> words.contains("-" + file + "-"));
  }

  private boolean hasCommonText(String licences) {
    return WITHOUT_TEXT.matcher(licences).matches()
        || Stream.of(licences.replaceAll("-only|-or-later| \\(.*\\)", "").split(" OR "))
            .anyMatch(choice -> files.containsAll(List.of(choice.split(" AND | WITH "))));
  }
}
