package org.estafette.cli.setup;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.cache.Cache;
import org.estafette.cache.CacheFiles;
import org.estafette.cache.CacheKind;
import org.estafette.cache.Sizes;
import org.estafette.cache.UserCache;
import org.estafette.cli.client.TextTable;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.hub.Hub;
import org.estafette.notice.Texts;
import org.estafette.training.config.ConfigReader;

/**
 * What {@code estafette cache} prints. The components are names in its JSON.
 *
 * @param bytes of the entries that count towards the bound
 * @param entries with those first that were used last
 */
record CacheListing(
    String folder, long bytes, long boundBytes, List<Entry> entries, List<Outside> notBounded) {
  /** {@code lastUsed} is in ISO 8601. */
  record Entry(
      String id,
      String kind,
      String what,
      long bytes,
      String lastUsed,
      boolean inUse,
      String path) {
    static Entry of(Cache.Listed listed) {
      return new Entry(
          listed.entry().id(),
          listed.entry().kind().toString(),
          listed.about(),
          listed.bytes(),
          listed.lastUsed().truncatedTo(ChronoUnit.SECONDS).toString(),
          listed.inUse(),
          listed.entry().path().toString());
    }

    boolean bounded() {
      return !kind.equals(CacheKind.ENGINE.toString());
    }

    String line() {
      return id + "  " + kind + ", " + Sizes.bytes(bytes) + ": " + VisibleText.of(what);
    }
  }

  /** A folder that is neither bounded nor cleaned. */
  record Outside(String path, String what) {}

  static CacheListing of(Cache cache) {
    List<Entry> entries =
        cache.list().reversed().stream().filter(CacheListing::matters).map(Entry::of).toList();
    List<Outside> outside = new ArrayList<>();
    String models = Sizes.bytes(CacheFiles.bytesBelow(Hub.cache().resolve(".")));
    outside.add(
        new Outside(
            Hub.cache().toString(),
            models + " from the Hub, which other programs share; see `hf cache`"));
    Path programs = UserCache.programs().toAbsolutePath().normalize();
    if (!programs.equals(cache.folder().normalize())) {
      outside.add(
          new Outside(programs.toString(), "libraries and kernels, in a cache of their own"));
    }
    cache.links().forEach(link -> outside.add(new Outside(link.toString(), "a link")));
    return new CacheListing(
        cache.folder().toString(),
        entries.stream().filter(Entry::bounded).mapToLong(Entry::bytes).sum(),
        cache
            .bound()
            .orElseGet(() -> ConfigReader.read(null, Map.of()).network().files().cacheSize()),
        entries,
        outside);
  }

  /** Of some entries only the notes are left. */
  private static boolean matters(Cache.Listed listed) {
    return listed.bytes() > 0 || listed.inUse();
  }

  List<String> lines(Instant now) {
    List<String> lines = new ArrayList<>();
    if (!entries.isEmpty()) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("id", "kind", "size", "last used"));
      for (Entry entry : entries) {
        String used =
            entry.inUse() ? "in use" : ago(Duration.between(Instant.parse(entry.lastUsed()), now));
        rows.add(List.of(entry.id(), entry.kind(), Sizes.bytes(entry.bytes()), used));
      }
      List<String> table = TextTable.aligned(rows, 2);
      for (int i = 0; i < table.size(); i++) {
        lines.add(
            table.get(i) + "  " + (i == 0 ? "what" : VisibleText.of(entries.get(i - 1).what())));
      }
      lines.add("");
    }
    lines.add(
        Texts.format(
            "%s in the cache %s, of at most %s (files.cache-size)",
            entries.stream().noneMatch(Entry::bounded) ? "nothing" : Sizes.bytes(bytes),
            folder,
            Sizes.bytes(boundBytes)));
    if (!entries.stream().allMatch(Entry::bounded)) {
      lines.add("an engine is not counted, and only `estafette cache clean engine` removes it");
    }
    if (bytes > boundBytes && !entries.stream().filter(Entry::bounded).allMatch(Entry::inUse)) {
      lines.add(
          "the next run that adds to the cache removes what is unused, as `cache clean` does now");
    }
    lines.add("neither bounded nor cleaned:");
    notBounded.forEach(other -> lines.add("  " + other.path() + ": " + other.what()));
    lines.add("  tokens in a folder that data.cache names");
    return lines;
  }

  private static String ago(Duration age) {
    if (age.toDays() >= 2) {
      return age.toDays() + " days ago";
    }
    if (age.toHours() >= 2) {
      return age.toHours() + " h ago";
    }
    return age.toMinutes() >= 1 ? age.toMinutes() + " min ago" : "just now";
  }

  /** What {@code estafette cache clean} prints. */
  record Cleaning(long freedBytes, List<Entry> removed, List<Kept> kept) {
    record Kept(Entry entry, String reason) {}

    static Cleaning of(List<Cache.Cleaned> results) {
      List<Entry> removed = new ArrayList<>();
      List<Kept> kept = new ArrayList<>();
      for (Cache.Cleaned result : results) {
        Entry entry = Entry.of(result.listed());
        if (!result.removed()) {
          kept.add(new Kept(entry, entry.inUse() ? "in use" : result.failure()));
        } else if (matters(result.listed())) {
          removed.add(entry);
        }
      }
      return new Cleaning(removed.stream().mapToLong(Entry::bytes).sum(), removed, kept);
    }

    List<String> lines() {
      List<String> lines = new ArrayList<>();
      removed.forEach(entry -> lines.add("removed  " + entry.line()));
      kept.forEach(k -> lines.add("kept     " + k.entry().line() + " (" + k.reason() + ")"));
      lines.add(removed.isEmpty() ? "nothing was removed" : "freed " + Sizes.bytes(freedBytes));
      return lines;
    }
  }
}
