package org.estafette.format.data.stream;

import static org.estafette.format.data.stream.BlockFile.JSON;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.estafette.format.chat.VisibleText;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;

/**
 * Adds up what a run on a streamed corpus has left out as damaged, and what it has repeated because
 * blocks were short. A piece counts once, however often and wherever it is read. Only the first
 * files are named, and of the others a few bits a piece are kept. Thread-safe.
 */
public final class CorpusFaults {
  private static final int NAMED_FILES = 10;

  /** Repeats come with every window, so the watcher hears of them only this often. */
  private static final Duration QUIET = Duration.ofSeconds(5);

  /**
   * The faults so far.
   *
   * @param leftOut for the user; empty if nothing was
   * @param repeated the same
   * @param json for {@link #restore}
   */
  public record State(String leftOut, String repeated, String json) {}

  record Found(int source, Damage damage) {}

  private record Amount(long count, long bytes) {
    Amount plus(Amount other) {
      return new Amount(count + other.count, bytes + other.bytes);
    }
  }

  private record NamedFile(String name, String place, Map<Damage.Kind, Amount> lost) {}

  /** The saved state; {@code pieces} and {@code files} have a bit set for each source. */
  private record Saved(
      Map<String, byte[]> pieces,
      Map<String, byte[]> files,
      Map<Damage.Kind, Amount> lost,
      Map<String, NamedFile> named,
      Map<String, Long> repeated) {}

  private final CorpusIndex index;
  private final Consumer<Notice> notices;

  /** What was found before the run's earlier faults were known. */
  private final List<Found> atStart;

  private final Map<String, BitSet> pieces = new TreeMap<>();
  private final Map<String, BitSet> files = new TreeMap<>();
  private final Map<Damage.Kind, Amount> lost = new EnumMap<>(Damage.Kind.class);
  private final Map<String, NamedFile> named = new TreeMap<>();
  private final Map<String, Long> repeated = new TreeMap<>();
  private volatile Runnable watcher = () -> {};
  private long watchedAt = System.nanoTime() - QUIET.toNanos();
  private boolean changed;
  private boolean toldOfMore;
  private boolean toldOfRepeats;

  CorpusFaults(CorpusIndex index, List<Found> atStart, Consumer<Notice> notices) {
    this.index = index;
    this.atStart = atStart;
    this.notices = notices;
    add(atStart);
  }

  /** Counts damage, unless it has been counted. */
  void add(List<Found> all) {
    List<String> cautions = new ArrayList<>();
    all.forEach(found -> count(found, cautions::add));
    cautions.forEach(text -> notices.accept(Notice.caution(text)));
    watcher.run();
  }

  private synchronized void count(Found found, Consumer<String> cautions) {
    Damage damage = found.damage();
    String source = key(found.source());
    BitSet seen = pieces.computeIfAbsent(source, _ -> new BitSet());
    int bit = damage.piece() * Damage.Kind.MOST + damage.kind().ordinal();
    if (seen.get(bit)) {
      return;
    }
    seen.set(bit);
    changed = true;
    files.computeIfAbsent(source, _ -> new BitSet()).set(damage.file());
    Amount amount = new Amount(damage.count(), damage.bytes());
    lost.merge(damage.kind(), amount, Amount::plus);
    String file = source + " " + damage.file();
    if (!named.containsKey(file) && named.size() < NAMED_FILES) {
      String of = index.sources().size() > 1 ? " of " + name(found.source()) : "";
      String name = VisibleText.of(damage.name()) + of;
      String place = VisibleText.of(damage.place());
      named.put(file, new NamedFile(name, place, new EnumMap<>(Damage.Kind.class)));
      cautions.accept(
          name + " is damaged " + place + "; left out: " + amounts(Map.of(damage.kind(), amount)));
    }
    NamedFile known = named.get(file);
    if (known != null) {
      known.lost().merge(damage.kind(), amount, Amount::plus);
    } else if (!toldOfMore) {
      toldOfMore = true;
      cautions.accept("further files are damaged; the run's last lines say how much is left out");
    }
  }

  /** Stays the same if a resume adds or moves sources. */
  private String key(int source) {
    List<String> all = index.copies().stream().map(CorpusIndex.Copy::listing).toList();
    return all.get(source) + " " + Collections.frequency(all.subList(0, source), all.get(source));
  }

  private String name(int source) {
    return VisibleText.of(index.sources().get(source).name());
  }

  void repeat(int source, long tokens) {
    boolean first;
    boolean due;
    synchronized (this) {
      repeated.merge(name(source), tokens, Long::sum);
      changed = true;
      first = !toldOfRepeats;
      toldOfRepeats = true;
      due = System.nanoTime() - watchedAt >= QUIET.toNanos();
      watchedAt = due ? System.nanoTime() : watchedAt;
    }
    if (first) {
      notices.accept(
          Notice.caution(
              "a block of "
                  + name(source)
                  + " has fewer tokens than expected, so some are used twice; the run's last lines"
                  + " say how many"));
    }
    if (due) {
      watcher.run();
    }
  }

  /** Adds the faults of the run's earlier starts. This must come before any training. */
  public synchronized void restore(String json) throws IOException {
    Saved saved = JSON.readValue(json, Saved.class);
    if (saved == null) {
      throw new IOException("it holds no object");
    }
    List.of(pieces, files, lost, named, repeated).forEach(Map::clear);
    saved.pieces().forEach((source, bits) -> pieces.put(source, BitSet.valueOf(bits)));
    saved.files().forEach((source, bits) -> files.put(source, BitSet.valueOf(bits)));
    lost.putAll(saved.lost());
    named.putAll(saved.named());
    repeated.putAll(saved.repeated());
    atStart.forEach(found -> count(found, _ -> {}));
    changed = true;
  }

  /** Has this called, on any thread, when it is worth asking for {@link #changes}. */
  public void watch(Runnable watcher) {
    this.watcher = watcher;
  }

  /** Empty if nothing has changed since the last call. */
  public synchronized Optional<State> changes() {
    if (!changed) {
      return Optional.empty();
    }
    changed = false;
    Saved saved = new Saved(bytes(pieces), bytes(files), lost, named, repeated);
    return Optional.of(new State(leftOut(), repeated(), JSON.valueToTree(saved).toString()));
  }

  private static Map<String, byte[]> bytes(Map<String, BitSet> all) {
    Map<String, byte[]> bytes = new TreeMap<>();
    all.forEach((source, bits) -> bytes.put(source, bits.toByteArray()));
    return bytes;
  }

  private String leftOut() {
    if (lost.isEmpty()) {
      return "";
    }
    int count = files.values().stream().mapToInt(BitSet::cardinality).sum();
    String each =
        named.values().stream()
            .map(
                file -> file.name() + ": " + amounts(file.lost()) + ", first " + file.place() + ".")
            .sorted()
            .collect(Collectors.joining(" "));
    return count == 1
        ? "The run left out damaged data of " + each
        : Texts.format(
            "The run left out damaged data of %,d files: %s. %s%s",
            count, amounts(lost), count > named.size() ? "These were found first. " : "", each);
  }

  private static String amounts(Map<Damage.Kind, Amount> all) {
    return new TreeMap<>(all)
        .entrySet().stream()
            .map(one -> one.getKey().amount(one.getValue().count(), one.getValue().bytes()))
            .collect(Collectors.joining(" and "));
  }

  private String repeated() {
    if (repeated.isEmpty()) {
      return "";
    }
    return "The run repeated "
        + repeated.entrySet().stream()
            .map(one -> Texts.format("about %,d tokens of %s", one.getValue(), one.getKey()))
            .collect(Collectors.joining(" and "))
        + ", because blocks had fewer than expected."
        + (index.sources().stream().allMatch(source -> source.counted())
            ? ""
            : " In a new run, --set data.stream=counted prevents that.");
  }
}
